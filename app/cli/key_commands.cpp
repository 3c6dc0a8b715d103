// `foreshard keys` and `foreshard predict sign`: who is at the other end of a connection, who has
// made a model, and the proof of both.
#include "app/cli/commands.h"
#include "engine/server/host/model_keys.h"
#include "engine/server/host/wire_keys.h"
#include "app/settings/add_option.h"
#include "engine/common/env/zmq/zmq_network.h"
#include "engine/common/model/endpoint.h"

#include <memory>
#include <string>

namespace foreshard {
namespace {

struct KeyFlags {
    KeyFolder folder;
    std::string role;
    std::string name;
    std::string key;
};

Result<std::string> makeKeys(const KeyFlags& flags)
{
    FS_TRY(const SigningKey signing, makeSigningKey(flags.folder.path, flags.name));
    FS_TRY(const std::string curve, makeCurveKey(flags.folder));
    return keyText(signing) + "for `foreshard keys allow` on other machines: " + curve + '\n';
}

Result<std::string> allow(const KeyFlags& flags)
{
    FS_TRY(const std::vector<PeerKey> before, allowedKeys(flags.folder));
    FS_TRY(const PeerKey peer, allowKey(flags.folder, flags.role, flags.name, flags.key));
    std::string text = describe(peer) + " is allowed as " + flags.role;
    for (const PeerKey& old : before)
        if (old.key == peer.key && old.role != peer.role)
            text.append(", and no longer as ").append(nameOf(old.role));
    return text + '\n';
}

Result<std::string> revokeName(const KeyFlags& flags)
{
    FS_TRY(const PeerKey peer, revokeKey(flags.folder, flags.name));
    return describe(peer) + " is revoked\n";
}

Result<std::string> list(const KeyFlags& flags)
{
    FS_TRY(const std::vector<PeerKey> peers, allowedKeys(flags.folder));
    std::string text;
    for (const PeerKey& peer : peers)
        text += lineOf(peer) + '\n';
    return text;
}

}  // namespace

void addDialOptions(CLI::App& command, WireSecurity& security)
{
    addOption(command, "--keys DIR", security.keys,
              "key folder from `foreshard keys new`; encrypts tcp and admits only allowed peers "
              "(or FORESHARD_KEYS)")
        ->envname("FORESHARD_KEYS");
}

void addListenOptions(CLI::App& command, WireSecurity& security)
{
    addDialOptions(command, security);
    command.add_flag(
        "--insecure", security.insecure,
        "allow listening on tcp://127.0.0.1 without --keys; every local user can then connect");
    security.refused = [](const KeyRefusal& refusal) { say(refusal.text, Tone::kWarning); };
}

WireSecurity withKeylessListen(WireSecurity security, const std::string& endpoint)
{
    if (!security.keys.empty() || security.insecure) return security;
    if (!checkEndpoint("--listen", endpoint).ok() || !isLoopbackTcp(endpoint)) return security;
    say("--listen " + endpoint
            + " has no keys: every local user can connect: use --keys DIR or ipc://PATH; "
              "--insecure silences this warning",
        Tone::kWarning);
    security.insecureEndpoint = endpoint;
    return security;
}

void addKeysCommand(CLI::App& app, int& exitCode)
{
    const auto flags = std::make_shared<KeyFlags>();
    CLI::App* keys = app.add_subcommand(
        "keys", "manage keys for tcp connections and models, and the allowed peers");
    keys->require_subcommand(1);
    const auto add = [&](const char* name, const char* help, auto* work) {
        CLI::App* command = keys->add_subcommand(name, help);
        addOption(*command, "folder DIR", flags->folder.path, "your key folder")->required();
        return command->callback([flags, work, &exitCode] {
            const Result<std::string> text = work(*flags);
            exitCode = text.ok() ? printOut(*text) : reportError(text.error());
        });
    };
    CLI::App* command = add(
        "new", "create curve.key for tcp and signing.key for models, each with a public .pub file",
        makeKeys);
    addOption(*command, "--name NAME", flags->name,
              "signer's name, shown in the status of engines that use your models");
    command = add("allow", "allow a peer's key; the peer must also allow yours", allow);
    addOption(*command, "role viewer|operator|control|producer|sink|predictor", flags->role,
              "the peer's role; control is an engine or a member of its control log")
        ->required();
    addOption(*command, "name NAME", flags->name, "the peer's name in events and the audit log")
        ->required();
    addOption(*command, "key FILE", flags->key, "the peer's curve.pub file, or the key itself")
        ->required();
    command = add(
        "revoke",
        "revoke a peer's key, effective within a second; also removes damaged lines from the list",
        revokeName);
    addOption(*command, "name NAME", flags->name, "name from `keys list`")->required();
    add("list", "list the allowed peers: role, name and key", list);
}

void addSignCommand(CLI::App& predict, int& exitCode)
{
    struct Flags {
        std::string model;
        std::string key;
    };
    const auto flags = std::make_shared<Flags>();
    CLI::App* command =
        predict.add_subcommand("sign", "sign a model and its manifest: writes MODEL's .sig file");
    addOption(*command, "--model FILE", flags->model,
              "model file; its manifest must be in the same folder")
        ->required();
    addOption(*command, "--key FILE", flags->key, "signing.key from `foreshard keys new`")
        ->required();
    command->callback([flags, &exitCode] {
        const Result<Bytes> secret = readSigningSecret(flags->key);
        if (!secret.ok()) {
            exitCode = reportError(secret.error());
            return;
        }
        const Result<std::string> path = signModel(flags->model, *secret);
        exitCode = path.ok() ? printOut(*path + "\n") : reportError(path.error());
    });
}

}  // namespace foreshard
