#include "ui/theme/coded_texts.h"

#include "engine/common/base/error_catalog.h"
#include "engine/common/model/status/code_meanings.h"
#include "ui/theme/formatting.h"

#include <QCoreApplication>

namespace foreshard::ui {
namespace {

std::string inConsoleLanguage(const char* text)
{
    return *text == '\0' ? "" : QCoreApplication::translate("engine", text).toStdString();
}

// Keeps what callers have added around the definition's wording.
std::string translatedMessage(const Error& error, const ErrorDefinition& wording)
{
    const auto joined = [&](const std::string& text, const std::string& advice) {
        return wording.filled(text + (advice.empty() ? "" : ": " + advice), error.values);
    };
    const std::string english = joined(wording.text, wording.advice);
    std::string message = error.message;
    const std::size_t start = message.find(english);
    if (start == std::string::npos) return message;
    // The console already shows what such a `ctl` command lists.
    const bool onlyNamesCommand = std::string_view(wording.advice).starts_with("see `");
    return message.replace(start, english.size(),
                           joined(inConsoleLanguage(wording.text),
                                  onlyNamesCommand ? "" : inConsoleLanguage(wording.advice)));
}

QString withMeaning(const char* meaning, const std::string& text, int lengthMax)
{
    const std::string translated = inConsoleLanguage(meaning);
    const QString shown = engineText(text, lengthMax);
    return translated == meaning ? shown : plainText(translated + ": ") + shown;
}

}  // namespace

QString errorText(const Error& error, int lengthMax)
{
    if (error.message.empty()) return errcSentence(error.code);
    const ErrorDefinition* const wording = wordingOf(error);
    QString text = wording != nullptr ? plainText(translatedMessage(error, *wording), lengthMax)
                                      : engineText(error.message, lengthMax);
    if (definitionOf(error.reason).reason == ErrorReason::kUnspecified) return text;
    return text + QStringLiteral(" [%1]").arg(QLatin1String(errorCodeOf(error)));
}

QString errorDetails(const Error& error)
{
    QString details = QStringLiteral("code: %1\n").arg(QLatin1String(errorCodeOf(error)));
    if (const ErrorDefinition* const wording = wordingOf(error)) {
        std::size_t i = 0;
        for (const std::string& name : wording->valueNames())
            details += plainText(name + ": " + error.values[i++]) + u'\n';
    }
    if (!error.advice().empty()) details += plainText("advice: " + error.advice()) + u'\n';
    return details;
}

QString replyText(const CommandReply& reply)
{
    return reply.ok ? engineText(reply.message) : errorText(reply.error());
}

QString eventText(const EventSnapshot& event, int lengthMax)
{
    const char* const meaning =
        event.code == EventCode::kUnknown ? "" : meaningOf(eventMeanings(), nameOf(event.code));
    return withMeaning(meaning, event.text, lengthMax);
}

QString findingText(const std::string& code, const std::string& text)
{
    constexpr int kFindingLengthMax = 400;
    return withMeaning(meaningOf(findingMeanings(), code), text, kFindingLengthMax);
}

}  // namespace foreshard::ui
