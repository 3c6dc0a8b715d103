#!/usr/bin/env bash
# Prints the bin folder of each given major version of PostgreSQL, one per line. The first call
# installs it from conda-forge.
set -euo pipefail

cache=${XDG_CACHE_HOME:-$HOME/.cache}/foreshard-postgres
# The tests of root run the server as nobody, who cannot read root's home.
[[ $EUID -ne 0 ]] || cache=/var/cache/foreshard-postgres
mkdir -p -- "$cache"
exec 9>"$cache/lock"
flock 9
for version in "$@"; do
    folder=$cache/$version
    if [[ ! -e $folder/complete ]]; then
        rm -rf -- "$folder"
        micromamba create --quiet --yes --prefix "$folder" --override-channels \
            --channel conda-forge "postgresql=$version" >&2
        touch -- "$folder/complete"
    fi
    echo "$folder/bin"
done
