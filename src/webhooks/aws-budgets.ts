import { type Alert, percentOf, summaryOf, timeOf } from './alert.ts';
import { checkSignature, onHostOf, SnsMessage } from './sns.ts';
import { readAs, type Source, Untrusted } from './source.ts';

/** Matches the lines of an AWS Budgets message, such as `Budgeted Amount: $0.20`. */
const LINE = /^(Budget Name|Budgeted Amount|ACTUAL Amount|FORECASTED Amount): (.*)$/gm;

/** A CloudWatch alarm may also report that it has ended, or that its metric has no data. */
function stateOf(message: string): Alert['state'] {
  const [, state] = /"NewStateValue"\s*:\s*"(OK|INSUFFICIENT_DATA)"/.exec(message) ?? [];
  if (state === undefined) return 'firing';
  return state === 'OK' ? 'resolved' : 'below-threshold';
}

export const awsBudgets: Source = {
  needs: ['topic'],
  authenticate: ({ payload }, { topic = '' }, outside) =>
    checkSignature(readAs(SnsMessage, payload), topic, outside),
  async greet(payload, { topic = '' }, outside) {
    const { Type, Subject, SubscribeURL } = readAs(SnsMessage, payload);
    if (Type === 'SubscriptionConfirmation') {
      const url = onHostOf(topic, SubscribeURL ?? '');
      if (url?.searchParams.get('Action') !== 'ConfirmSubscription')
        throw new Untrusted('the subscription confirmation URL is not an Amazon SNS URL');
      await outside.visit(url.href);
    }
    // AWS Budgets publishes a test message when a topic is attached to a budget.
    return Type !== 'Notification' || /\bSNS Topic Verified\b/i.test(Subject ?? '');
  },
  read(payload) {
    const { MessageId, Message, Subject, Timestamp } = readAs(SnsMessage, payload);
    const lines = new Map([...Message.matchAll(LINE)].map(([, name, value]) => [name, value.trim()]));
    const spent = lines.get('ACTUAL Amount') ?? lines.get('FORECASTED Amount');
    const budget = lines.get('Budgeted Amount');
    const name = lines.get('Budget Name');
    return {
      state: stateOf(Message),
      identities: [MessageId],
      summary: summaryOf(name && `Budget ${name}: ${spent ?? '?'} of ${budget ?? '?'}`, Subject, Message),
      at: timeOf(Timestamp),
      percentOfBudget: percentOf(spent, budget),
    };
  },
  example: {
    Type: 'Notification',
    MessageId: '22b80b92-fdea-4c2c-8f9d-bdfb0c7bf324',
    TopicArn: 'arn:aws:sns:us-east-1:123456789012:budgets',
    Subject: 'AWS Budgets: shop has exceeded your alert threshold',
    Message:
      'AWS Budget Notification December 1, 2026\nAWS Account 123456789012\n\nDear AWS Customer,\n\nYou requested that we alert you when the ACTUAL Cost associated with your shop budget is greater than $80.00 for the current month. The ACTUAL Cost associated with this budget is $92.10. You can find additional details below and by accessing the AWS Budgets dashboard.\n\nBudget Name: shop\nBudget Type: Cost\nBudgeted Amount: $100.00\nAlert Type: ACTUAL\nAlert Threshold: > $80.00\nACTUAL Amount: $92.10\n',
    Timestamp: '2026-12-01T08:00:00.000Z',
    SignatureVersion: '1',
    Signature: 'RVhBTVBMRQ==',
    SigningCertURL:
      'https://sns.us-east-1.amazonaws.com/SimpleNotificationService-f3ecfb7224c7233fe7bb5f59f96de52f.pem',
    UnsubscribeURL: 'https://sns.us-east-1.amazonaws.com/?Action=Unsubscribe',
  },
};
