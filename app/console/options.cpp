#include "app/console/options.h"

#include "engine/server/host/program_paths.h"
#include "app/manual/completion.h"
#include "app/manual/manual_page.h"
#include "engine/connectors/source/shop_script.h"
#include "ui/theme/theme.h"
#include "ui/window/main_window.h"

#include <QList>
#include <QStringList>

#include <cstdio>
#include <string_view>

namespace foreshard {

extern const std::string_view kConsoleManualText;  // of manual.txt, built in by CMake

namespace {

QString scenarioWords()
{
    QString text = QStringLiteral(
        "The demo's scenario. sample (the default): a burst, a drag and a failure in a SQL job. "
        "sample-cluster: the same on three local machines.");
    for (const Scenario& scenario : scenarios())
        text +=
            QStringLiteral(" %1: %2.")
                .arg(QString::fromStdString(scenario.name), QString::fromStdString(scenario.what));
    return text;
}

QString scenarioNames()
{
    QStringList names{QStringLiteral("sample"), QStringLiteral("sample-cluster")};
    for (const Scenario& scenario : scenarios())
        names << QString::fromStdString(scenario.name);
    return names.join(QLatin1Char('|'));
}

// What stands for a value is written as valueForms() reads it.
QList<QCommandLineOption> consoleOptions()
{
    const QString views = ui::pageAndViewNames().join(QLatin1Char('|'));
    QCommandLineOption manual(QStringLiteral("manual"), QStringLiteral("Print the manual page."));
    manual.setFlags(QCommandLineOption::HiddenFromHelp);
    return {
        {QStringLiteral("demo"),
         QStringLiteral("Run the sample: an embedded engine on generated orders.")},
        {QStringLiteral("scenario"), scenarioWords(), scenarioNames()},
        {QStringLiteral("open"), QStringLiteral("Open a data directory or a recording, read-only."),
         QStringLiteral("DIR|FILE")},
        {QStringLiteral("connect"),
         QStringLiteral(
             "Connect to an engine's endpoint, or to a comma-separated list for a cluster."),
         QStringLiteral("ENDPOINT")},
        {QStringLiteral("profile"),
         QStringLiteral("Open the job or saved cluster of that name, in its mode."),
         QStringLiteral("NAME")},
        {QStringLiteral("keys"),
         QStringLiteral("Key folder from `foreshard keys new`, for tcp endpoints."),
         QStringLiteral("DIR")},
        {QStringLiteral("read-only"), QStringLiteral("Disable all commands.")},
        {QStringLiteral("view"), QStringLiteral("The page to open first."), views},
        {QStringLiteral("theme"), QStringLiteral("The colour theme."),
         QStringLiteral("system|dark|light|contrast")},
        {QStringLiteral("language"), QStringLiteral("The language; the default is the desktop's."),
         QStringLiteral("en|de")},
        {QStringLiteral("size"), QStringLiteral("Window size, e.g. 1280x800."),
         QStringLiteral("WxH")},
        {QStringLiteral("screenshot"), QStringLiteral("Save a screenshot and exit."),
         QStringLiteral("FILE")},
        {QStringLiteral("after"), QStringLiteral("Seconds to run before the screenshot (5)."),
         QStringLiteral("SECONDS"), QStringLiteral("5")},
        {QStringLiteral("completion"), QStringLiteral("Print a shell completion script and exit."),
         QStringLiteral("bash|zsh|fish")},
        manual,
    };
}

int print(const std::string& text)
{
    const bool written = std::fwrite(text.data(), 1, text.size(), stdout) == text.size();
    return written && std::fflush(stdout) == 0 ? 0 : 1;
}

}  // namespace

void addOptions(QCommandLineParser& parser)
{
    parser.setApplicationDescription(QStringLiteral(
        "Operations console for Foreshard: shards, checkpoint intervals, correlation, "
        "the assignment log and checkpoint timelines, live."));
    parser.addHelpOption();
    parser.addVersionOption();
    parser.addOptions(consoleOptions());
}

CommandPage consolePage()
{
    // The first ones are the parser's own, which it does not hand out.
    CommandPage page{"foreshard-console",
                     "",
                     {{{"-h", "--help"}, "", "Show the options."},
                      {{"--help-all"}, "", "Show all options, including Qt's."},
                      {{"-v", "--version"}, "", "Show the version."}},
                     {},
                     {}};
    for (const QCommandLineOption& option : consoleOptions()) {
        if ((option.flags() & QCommandLineOption::HiddenFromHelp) != 0) continue;
        OptionPage one;
        for (const QString& name : option.names())
            one.names.push_back("--" + name.toStdString());
        one.value = option.valueName().toStdString();
        one.help = option.description().toStdString();
        page.options.push_back(std::move(one));
    }
    return page;
}

std::optional<int> printAboutOptions(const QCommandLineParser& parser)
{
    const QString shell = parser.value(QStringLiteral("completion"));
    if (shell == QStringLiteral("bash"))
        return print(completionScript(consolePage(), Shell::kBash));
    if (shell == QStringLiteral("zsh")) return print(completionScript(consolePage(), Shell::kZsh));
    if (shell == QStringLiteral("fish"))
        return print(completionScript(consolePage(), Shell::kFish));
    if (parser.isSet(QStringLiteral("completion"))) {
        std::fprintf(stderr, "foreshard-console: --completion: use bash, zsh or fish\n");
        return 2;
    }
    if (!parser.isSet(QStringLiteral("manual"))) return std::nullopt;
    const Result<std::string> page =
        manualPage(consolePage(), kConsoleManualText, std::string("foreshard ") + programVersion());
    if (page.ok()) return print(*page);
    std::fprintf(stderr, "foreshard-console: %s\n", page.error().message.c_str());
    return 1;
}

}  // namespace foreshard
