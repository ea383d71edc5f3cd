import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { signIn, storage } from './session.ts';
import { useQuery } from './use-query.ts';

const ITEM = 'restow-sign-in';
let lastFailure = '';

async function call<Answer>(path: string, init?: RequestInit): Promise<Answer> {
  const response = await fetch(`/sign-in${path}`, init);
  const answer = await response.json();
  if (!response.ok) throw new Error(answer.detail);
  return answer;
}

async function start(issuer: string): Promise<void> {
  const tab = storage();
  if (!tab) throw new Error('Allow this site to store data, or use an API key.');
  const { url, ...secrets } = await call<{ url: string }>(`/${issuer}/start`, { method: 'POST' });
  tab.setItem(ITEM, JSON.stringify({ issuer, hash: location.hash, secrets }));
  location.assign(url);
}

/** Finishes a sign-in if the issuer has just sent the browser back, and returns to the page where it began. */
export async function finishSignIn(): Promise<void> {
  const query = location.search;
  if (!new URLSearchParams(query).has('state')) return;
  const { issuer, hash = '#/deployments', secrets } = JSON.parse(storage()?.getItem(ITEM) ?? '{}');
  storage()?.removeItem(ITEM);
  history.replaceState(null, '', `/${hash}`);
  try {
    if (!issuer) throw new Error('This sign-in did not start in this tab. Try again.');
    const { key } = await call<{ key: string }>(`/${issuer}/finish`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify({ ...secrets, query }),
    });
    await signIn(key);
  } catch (error) {
    lastFailure = (error as Error).message;
  }
}

export function useIssuers(): string[] {
  return useQuery(() => call<{ issuers: string[] }>(''), []).data?.issuers ?? [];
}

export function IssuerButtons({ issuers }: { issuers: string[] }): JSX.Element {
  const [failure, setFailure] = useState(lastFailure);
  return (
    <>
      <div class="row">
        {issuers.map((name) => (
          <button
            key={name}
            type="button"
            class="primary"
            onClick={() => start(name).catch(({ message }) => setFailure(message))}
          >
            Continue with {name}
          </button>
        ))}
      </div>
      {failure && (
        <p role="alert" class="bad">
          {failure}
        </p>
      )}
    </>
  );
}
