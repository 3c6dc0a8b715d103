#pragma once
// Errors, events and findings of the engine in the console's language. They are translated by their
// codes; the engine's sentences are never parsed.
#include "engine/common/model/command.h"
#include "engine/common/model/status/event.h"

#include <QString>

namespace foreshard::ui {

// The message, followed by a specific code in brackets. A code that has one wording is translated
// with its values and its advice.
QString errorText(const Error& error, int lengthMax = 400);
// The code, the values and the advice, one on each line.
QString errorDetails(const Error& error);
// The message of an accepted command, or errorText().
QString replyText(const CommandReply& reply);

// In another language than English, these put the meaning of the code before the engine's text.
QString eventText(const EventSnapshot& event, int lengthMax = 400);
QString findingText(const std::string& code, const std::string& text);

}  // namespace foreshard::ui
