/** The CAs that an outgoing connection trusts. */
import { type ConnectionOptions, createSecureContext, getCACertificates } from 'node:tls';
import { once } from '../../src/model/values/memoized.ts';

/** The stores of Windows and macOS also list intermediate CAs that nobody chose to trust, so there a chain needs its root. */
const IS_STORE_TRUSTED = process.platform !== 'win32' && process.platform !== 'darwin';

const systemTrust = once(() => ({
  ca: [...new Set([...getCACertificates(), ...getCACertificates('system')])],
  allowPartialTrustChain: IS_STORE_TRUSTED,
}));
/** Parsing the system's CAs takes longer than a handshake. */
const systemContext = once(() => createSecureContext(systemTrust()));

/**
 * As in kubectl, a given CA replaces the system's. Each of its certificates is trusted, whereas OpenSSL by itself would
 * demand a self-signed root.
 */
export function trustFor({
  ca,
  cert,
}: Pick<ConnectionOptions, 'ca' | 'cert'> = {}): Pick<
  ConnectionOptions,
  'ca' | 'secureContext' | 'allowPartialTrustChain'
> {
  if (ca) return { ca, allowPartialTrustChain: true };
  return cert ? systemTrust() : { secureContext: systemContext() };
}

/** kubectl checks an HTTPS proxy against the kubeconfig's CA, and Restow up to 0.5 against Node's. Both work. */
export function proxyTrustFor({ ca }: Pick<ConnectionOptions, 'ca'> = {}): ReturnType<typeof trustFor> {
  return ca ? { ...systemTrust(), ca: [ca, systemTrust().ca].flat() } : trustFor();
}
