#!/usr/bin/env bash
# Prints the folder with the headers and libraries of Apache Arrow. The first call unpacks them from
# Apache's pyarrow wheel, after checking its checksum. The C++ libraries do not use Python.
set -euo pipefail

version=27.0.0
case $(uname -m) in
    x86_64) sum=0502f77ea3847a587be5733d53be2e6ddc5ebebea47e75bd0803b62fc2c0df94 ;;
    aarch64) sum=f31c4913cc787c483612727d6464d8925271902d5d54f508f05f04cb30d0b4a4 ;;
    *)
        echo "Apache publishes no build of Arrow for $(uname -m)" >&2
        exit 1
        ;;
esac
cache=${XDG_CACHE_HOME:-$HOME/.cache}/foreshard-arrow
folder=$cache/$version-${sum:0:12}
mkdir -p -- "$cache"
exec 9>"$cache/lock"
flock 9
if [[ ! -d $folder ]]; then
    work=$(mktemp -d "$cache/partial-XXXXXX")
    trap 'rm -rf -- "$work"' EXIT
    echo "pyarrow==$version --hash=sha256:$sum" >"$work/requirements"
    python3 -m pip download --quiet --no-deps --only-binary :all: --python-version 3.11 \
        --platform "manylinux_2_28_$(uname -m)" --require-hashes \
        --requirement "$work/requirements" --dest "$work" >&2
    python3 -m zipfile --extract "$work"/*.whl "$work"
    mkdir -- "$work/kept"
    mv -t "$work/kept" -- "$work"/pyarrow/{include,libarrow.so.*,libparquet.so.*} \
        "$work"/*.dist-info/licenses
    mv -- "$work/kept" "$folder"
fi
echo "$folder"
