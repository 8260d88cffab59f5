# `npm start`: installs and builds if needed, and then becomes `trustmonitor up`, so that no process stays only to wait.
# In shell, because Node.js 20 cannot replace its process.
scripts=$(dirname "$0")
for argument; do
  # Recorded from `trustmonitor up --help` by test/e2e/npm-start.test.ts, so that it needs no build.
  case $argument in -h | --help) exec cat "$scripts/start-help.txt" ;; esac
done
node "$scripts/bootstrap.mjs" && exec node "$scripts/../bin/trustmonitor.js" up "$@"
