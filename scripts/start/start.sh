# `npm start`: installs and builds if needed, and then becomes `trustmonitor up`, so that no process stays only to wait.
here=$(dirname "$0")
for argument; do
  # Recorded from `trustmonitor up --help` by test/program/npm-start.test.ts, so that it needs no build.
  case $argument in -h | --help) exec cat "$here/help.txt" ;; esac
done
node "$here/bootstrap.mjs" && exec node "$here/../../bin/trustmonitor.js" up "$@"
