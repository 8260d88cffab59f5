import { write } from '../api/client.ts';
import { canSubscribe, subscribeThisBrowser } from '../model/push-subscription.ts';
import { ActionButton } from '../parts/act.tsx';
import { Section } from '../parts/basics.tsx';
import { ChannelForm } from './channel-form.tsx';

export function NewChannel({ onCreated }: { readonly onCreated: () => void }) {
  return (
    <Section
      title="Add a channel"
      aside={
        canSubscribe() && (
          <ActionButton work={() => subscribeThisBrowser().then(onCreated)}>
            Notify this browser
          </ActionButton>
        )
      }
    >
      <ChannelForm
        stored={null}
        save={(channel) => write('POST', '/v1/channels', channel).then(onCreated)}
      />
    </Section>
  );
}
