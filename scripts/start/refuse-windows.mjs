// Runs before start.sh, for which Windows has no shell.
if (process.platform === 'win32') {
  process.stderr.write(
    'A TrustMonitor server needs Linux or macOS. On Windows, use WSL: run `wsl --install`, clone the\n' +
      'repository into your home folder there, and run `npm start` with a Node.js installed in WSL.\n' +
      '`trustmonitor verify` and `trustmonitor check --local` need no WSL: see docs/packages.md.\n',
  );
  process.exitCode = 1;
}
