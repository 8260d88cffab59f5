import { write } from '../api/client.ts';
import { canSubscribe, subscribeThisBrowser } from '../model/push-subscription.ts';
import { ActButton } from '../parts/act.tsx';
import { Section } from '../parts/basics.tsx';
import { ChannelForm } from './channel-form.tsx';

export function NewChannel({ onMade }: { readonly onMade: () => void }) {
  return (
    <Section
      title="Add a channel"
      aside={
        canSubscribe() && (
          <ActButton work={() => subscribeThisBrowser().then(onMade)}>
            Notify this browser
          </ActButton>
        )
      }
    >
      <ChannelForm
        stored={null}
        save={(channel) => write('POST', '/v1/channels', channel).then(onMade)}
      />
    </Section>
  );
}
