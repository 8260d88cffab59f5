/** The report of a period, as its readers will see it. */
import { route } from '@trustmonitor/client';
import type { ReportList, ReportSummary } from '@trustmonitor/protocol';
import { useClientNames } from '../parts/use-clients.ts';
import { served } from '../base.ts';
import { capitalised } from '../model/words.ts';
import { setQuery } from '../navigation.tsx';
import { Facts, Section } from '../parts/basics.tsx';
import { Folded } from '../parts/fold.tsx';
import { FramedPage } from '../parts/framed-page.tsx';
import { momentInWords, periodInWords } from './months.ts';
import type { Subject } from './requests.ts';
import { NoSender } from './sender.tsx';

const PREVIEW =
  'Preview. A report is signed when it is first downloaded, emailed or shared, and then never changes.';

interface Props {
  readonly subject: Subject;
  readonly name: string;
  /** The client of a monitor. */
  readonly client: string | undefined;
  readonly list: ReportList;
  readonly zone: string;
}

export function Preview({ subject, name, client, list, zone }: Props) {
  const { from, to, data } = list;
  const only = 'monitor' in subject ? data[0] : undefined;
  const signed = data.flatMap(({ signedAt }) => signedAt ?? []).toSorted();
  const signedAt = signed[data.length - 1];
  const address = served(route('/v1/reports/preview', { ...subject, from, to }));
  return (
    <Section
      title={`${only?.name ?? name}, ${periodInWords(list, zone)}`}
      aside={signedAt === undefined ? PREVIEW : `Signed ${momentInWords(signedAt)}`}
    >
      <FramedPage
        key={address}
        title="Report"
        address={address}
        otherwise={client !== undefined && <ClientReport client={client} />}
      />
      <NoSender />
      {only !== undefined && <Appendix {...only} />}
    </Section>
  );
}

/** It covers a monitor that has moved for the client's part of the month. */
function ClientReport({ client }: { readonly client: string }) {
  const open = (): void => setQuery({ client, monitor: null });
  return (
    <div className="actions">
      <button type="button" onClick={open}>
        Open report of <bdi>{useClientNames()(client)}</bdi>
      </button>
    </div>
  );
}

const listFacts = (facts: ReportSummary['facts']) =>
  facts.map(({ name, text }) => ({ name, value: capitalised(text) }));

function Appendix({ facts, vendor, history }: ReportSummary) {
  return (
    <div className="report-facts">
      {vendor !== undefined && (
        <>
          <h3>What the vendor reported</h3>
          <Facts facts={listFacts(vendor)} />
        </>
      )}
      <Folded title="How it was measured">
        <Facts facts={listFacts(facts)} />
      </Folded>
      {history.length > 0 && (
        <Folded title="History, as the report lists it">
          <ol className="rows report-history">
            {history.map(({ at, text }, i) => (
              <li key={i}>
                <time className="muted" dateTime={at}>
                  {momentInWords(at)}
                </time>
                <bdi className="grow">{capitalised(text)}</bdi>
              </li>
            ))}
          </ol>
        </Folded>
      )}
    </div>
  );
}
