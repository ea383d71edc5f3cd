import type { ComponentChild, JSX } from 'preact';
import { outageLevels, statedLevels } from '../../../src/model/snapshot/reserve.ts';
import { sentence, someOf } from '../../../src/model/values/prose.ts';
import type { Report } from '../../../src/planning/report/format.ts';
import { lastingLosses } from '../../../src/planning/report/outages.ts';
import { figureText } from '../../../src/planning/report/price-setting.ts';
import { zoneRoomPrice } from '../../../src/planning/report/staying.ts';
import { anyLevel } from '../ui/format.ts';
import { Card, OfferButton, Table } from '../ui/parts.tsx';
import type { SummaryProps } from './summary.tsx';

type Level = NonNullable<Report['resilience']['outages']>[number];

/** Characters for the names of the places that lack room. */
const NAMES = 60;

/** @param short the places whose pods the other nodes cannot take */
function verdict(short: readonly string[], autoscaled: readonly string[] = []): JSX.Element {
  if (short.length === 0) return <span class="badge good">Enough room</span>;
  return (
    <>
      <span class="badge warn">{short.length === autoscaled.length ? 'Needs new nodes' : 'No room'}</span> to
      lose {someOf([...short], NAMES)}
    </>
  );
}

/** What the loss of a zone, a region or a cloud does today and after the plan. */
export function Outages({
  report,
  isLoading,
  isOutdated,
  today,
  offerOptions,
  offerOutageRoom,
}: SummaryProps & { report: Report }): JSX.Element | null {
  const { resilience, plan, currency } = report;
  const { outages = [] } = today ?? resilience;
  const isPast = isOutdated && !today;
  if (outages.length === 0) return null;
  const { reserve, makeRoom, drain, repair } = plan.options;
  const perMonth = ({ monthlyCost, limit }: Pick<Level, 'monthlyCost' | 'limit'>): string | undefined =>
    monthlyCost && `${figureText(monthlyCost, limit)} ${currency} a month`;
  const ofReserve = resilience.monthlyCost
    ? `The whole reserve costs ${perMonth(resilience)}`
    : "In this plan's bill";
  const unoffered = offerOutageRoom ? 'Not possible with these options' : 'Not priced';
  const priceOfKept = (level: Level['level']): ComponentChild => {
    const ofZone = level === 'zone' && zoneRoomPrice(report);
    if (!ofZone) return ofReserve;
    return (
      <span class="row">
        {ofZone.text}
        <OfferButton onClick={offerOptions?.(ofZone.step.options)}>Plan without this room</OfferButton>
      </span>
    );
  };
  const price = (one: Level): ComponentChild => {
    const { level, before, after } = one;
    const isReserved = outageLevels(reserve).includes(level);
    if (after.length === 0) return isReserved ? priceOfKept(level) : 'No extra cost';
    if (statedLevels(reserve).includes(level) && repair) return 'This plan could not rent it';
    // A reserve alone keeps only the room that the cluster has, and that no drain or growth takes.
    const rents = Boolean(isReserved || before.length > 0 || makeRoom || drain?.nodes.length);
    const onClick = offerOutageRoom?.(level, rents);
    const unknown = isLoading && !rents ? 'Pricing…' : !onClick && unoffered;
    return (
      <span class="row">
        {perMonth(one) ?? unknown}
        <OfferButton label={`Plan with ${rents ? 'rented' : 'this'} room: ${level}`} onClick={onClick}>
          Plan with {rents ? 'rented' : 'this'} room
        </OfferButton>
      </span>
    );
  };
  const seemsSafe =
    !today && resilience.nodeLoss.after > 0 && outages.some(({ after }) => after.length === 0);
  const lasting = Map.groupBy(outages, (one) => lastingLosses(one));
  return (
    <Card
      title={isPast ? 'Outages, when planned' : 'Outages'}
      hint="Whether the other nodes have room for the pods of a lost place."
    >
      <Table
        isStacked
        label="Outages by level"
        rows={outages}
        columns={{
          'Loss of': ({ level }) => <strong>One {level}</strong>,
          [isPast ? 'Before the plan' : 'Today']: ({ before }) => verdict(before),
          'After the plan': ({ after, autoscaled }) => verdict(after, autoscaled),
          ...(!today && { 'Price of the room': price }),
        }}
      />
      {resilience.uncounted && (
        <p class="muted">
          This table leaves out the claims and devices that are not counted, so Restow cannot tell whether
          enough devices remain.
        </p>
      )}
      {seemsSafe && (
        <p class="muted">
          Losing a single node can still leave pods Pending. This table leaves out the pods that could not run
          outside the lost place, such as those with a volume there.
        </p>
      )}
      {[...lasting].map(
        ([text, levels]) =>
          text && (
            <p key={text} class="muted">
              {sentence(`while a ${anyLevel(levels.map(({ level }) => level))} is lost, ${text}`)}
            </p>
          ),
      )}
    </Card>
  );
}
