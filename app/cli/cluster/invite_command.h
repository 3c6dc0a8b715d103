#pragma once
// `foreshard cluster invite`: creates, lists and revokes invitations for consoles.
#include "app/cli/commands.h"

namespace foreshard {

void addInviteCommand(CLI::App& cluster, int& exitCode);

}  // namespace foreshard
