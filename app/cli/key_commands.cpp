// `foreshard keys` and `foreshard predict sign`: who is at the other end of a connection, who has
// made a model, and the proof of both.
#include "app/cli/add_option.h"
#include "app/cli/commands.h"
#include "app/host/model_keys.h"
#include "app/host/wire_keys.h"
#include "engine/env/zmq/zmq_network.h"
#include "engine/model/endpoint.h"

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
              "folder of `foreshard keys new`: tcp is encrypted, and only with those that it "
              "allows (or FORESHARD_KEYS)")
        ->envname("FORESHARD_KEYS");
}

void addListenOptions(CLI::App& command, WireSecurity& security)
{
    addDialOptions(command, security);
    command.add_flag("--insecure", security.insecure,
                     "without --keys, listen at tcp://127.0.0.1 for every user of this machine");
    security.refused = [](const std::string& text) { say(text, Tone::kWarning); };
}

WireSecurity withKeylessListen(WireSecurity security, const std::string& endpoint)
{
    if (!security.keys.empty() || security.insecure) return security;
    if (!checkEndpoint("--listen", endpoint).ok() || !isLoopbackTcp(endpoint)) return security;
    say("--listen " + endpoint
            + " has no keys: every user of this machine can connect: give --keys DIR or use "
              "ipc://PATH; --insecure silences this warning",
        Tone::kWarning);
    security.insecureEndpoint = endpoint;
    return security;
}

void addKeysCommand(CLI::App& app, int& exitCode)
{
    const auto flags = std::make_shared<KeyFlags>();
    CLI::App* keys = app.add_subcommand("keys", "keys for tcp and for models, and who is allowed");
    keys->require_subcommand(1);
    const auto add = [&](const char* name, const char* help, auto* work) {
        CLI::App* command = keys->add_subcommand(name, help);
        addOption(*command, "folder DIR", flags->folder.path, "your own folder of keys")
            ->required();
        return command->callback([flags, work, &exitCode] {
            const Result<std::string> text = work(*flags);
            exitCode = text.ok() ? printOut(*text) : reportError(text.error());
        });
    };
    CLI::App* command =
        add("new", "make curve.key for tcp and signing.key for models; each has a .pub for others",
            makeKeys);
    addOption(*command, "--name NAME", flags->name,
              "who signs models: others see it in their status");
    command = add("allow", "talk to the holder of a key; he has to allow yours, too", allow);
    addOption(*command, "role viewer|operator|control|producer|sink|predictor", flags->role,
              "what he is; control: an engine, or a member of its log")
        ->required();
    addOption(*command, "name NAME", flags->name, "as events and the audit call him")->required();
    addOption(*command, "key FILE", flags->key, "his curve.pub, or the digits in it")->required();
    command =
        add("revoke", "stop talking to somebody, within a second; damaged lines of the list go too",
            revokeName);
    addOption(*command, "name NAME", flags->name, "as `keys list` has it")->required();
    add("list", "who is allowed: role, name and key", list);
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
    addOption(*command, "--model FILE", flags->model, "model file, its manifest beside it")
        ->required();
    addOption(*command, "--key FILE", flags->key, "signing.key of `foreshard keys new`")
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
