/** `trustmonitor terraform install|serve` */
import { Command } from 'commander';
import type { Context } from '@trustmonitor/cli-base/context';
import { commandScript } from '@trustmonitor/supervisor/stack/scripts';
import { installProvider, SOURCE } from '../../terraform/install.ts';

const HELP = `
Examples:
  trustmonitor terraform install && tofu init

The provider runs this program, so install it again after moving or upgrading that.
See docs/terraform.md.
`;

const REQUIREMENT = `terraform {
  required_providers {
    trustmonitor = { source = "${SOURCE}" }
  }
}`;

export function command({ terminal, settings }: Context): Command {
  const terraform = new Command('terraform').addHelpText('after', HELP);
  terraform
    .command('install')
    .description('make the provider available to `tofu init` and `terraform init`')
    .addHelpText('after', HELP)
    .action(async () => {
      const mirror = await installProvider(settings.version, commandScript());
      terminal.say(`Installed the provider in ${mirror}.`);
      terminal.say(
        'If your CLI configuration has provider_installation, add that folder as a filesystem_mirror.',
      );
      terminal.say('Add this to your configuration, then run `tofu init` or `terraform init`:\n');
      terminal.print(REQUIREMENT);
    });
  terraform
    .command('serve')
    .description('run the provider; Terraform starts this')
    .action(async () => {
      const { servePlugin } = await import('../../terraform/plugin.ts');
      const { createProvider } = await import('../../terraform/provider.ts');
      await servePlugin(createProvider(settings), settings.environment, (line) =>
        terminal.print(line),
      );
    });
  return terraform;
}
