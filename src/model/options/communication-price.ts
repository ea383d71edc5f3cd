import { Money } from '../values/amounts.ts';

export const CommunicationPrice = Money.describe(
  'Hourly price of one byte in flight in the final placement. Affects the objective, not the bill. Default: none.',
);
