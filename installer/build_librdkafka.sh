#!/usr/bin/env bash
# Builds librdkafka from the source package of a newer Debian release, against this system's
# OpenSSL, Cyrus SASL and compression libraries. Debian 12's own version cannot log in to Kafka 4
# with SCRAM. Writes librdkafka.so.1 and librdkafka.copyright to FOLDER, and installs nothing.
#   installer/build_librdkafka.sh SUITE FOLDER
set -euo pipefail

fail() {
    printf 'build_librdkafka: %s\n' "$*" >&2
    exit 1
}

[[ $# -eq 2 ]] || fail "wrong arguments: specify a Debian suite, such as trixie, and a folder"
suite=$1
mkdir -p -- "$2"
folder=$(realpath -- "$2")
work=$(mktemp -d)
trap 'rm -rf -- "$work"' EXIT
cd -- "$work"

# step DESCRIPTION COMMAND...: shows the command's output only if it fails.
step() {
    "${@:2}" >"$work/log" 2>&1 && return
    tail -n 20 -- "$work/log" >&2
    fail "$1 failed: see the lines above"
}

# apt gets its own package lists, for the mirror that the system uses, and checks the signatures.
# shellcheck disable=SC2016 # apt expands the field
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sed -n 1p)
[[ -n $mirror ]] || fail "apt knows no Debian mirror: run apt-get update as root"
echo "deb-src [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main" \
    >sources.list
mkdir -p lists/partial
apt=(apt-get -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=-
    -o "Dir::State::Lists=$work/lists" -o "Dir::Cache=$work" -o Acquire::Retries=3)
step "reading the source packages of $suite" "${apt[@]}" update --error-on=any
step "downloading the source package" "${apt[@]}" source --download-only librdkafka
step "unpacking" dpkg-source --extract librdkafka_*.dsc source

cd source
# Before 2.10, a recreated topic leaves a freed entry in the cache's index by topic id, which
# crashes the client (librdkafka #4964). Removing the entry first is harmless in later versions.
sed -i '/Insert (and replace existing) entry into the AVL tree sorted/i\
        if (old) RD_AVL_REMOVE_ELM(&rk->rk_metadata_cache.rkmc_avl_by_id, old);' \
    src/rdkafka_metadata_cache.c
version=$(sed -nE 's/^#define RD_KAFKA_VERSION +(0x[0-9a-fA-F]{8})$/\1/p' src/rdkafka.h)
[[ -n $version ]] || fail "the version is unknown: src/rdkafka.h does not define" \
    "RD_KAFKA_VERSION in the expected form: adapt this script to the source in $suite"
# The index exists from 2.4 on.
if ((version >= 0x02040000 && version < 0x020a0000)) \
    && ! grep -qF 'if (old) RD_AVL_REMOVE_ELM(' src/rdkafka_metadata_cache.c; then
    fail "the fix for recreated topics was not applied: src/rdkafka_metadata_cache.c lacks the" \
        "expected comment: adapt the patch in this script, or use a suite with 2.10 or later"
fi
CFLAGS="-g0 -fstack-protector-strong -D_FORTIFY_SOURCE=2" LDFLAGS="-Wl,-z,relro,-z,now" \
    step "configuring" ./configure --no-download --disable-debug-symbols --enable-ssl \
    --enable-gssapi --enable-curl --enable-zlib --enable-zstd --enable-lz4-ext
step "compiling" make -C src -j "${FORESHARD_JOBS:-$(nproc)}" librdkafka.so.1
install -m 644 LICENSES.txt "$folder/librdkafka.copyright"
install -m 644 -s src/librdkafka.so.1 "$folder/librdkafka.new"
mv -- "$folder/librdkafka.new" "$folder/librdkafka.so.1"
