// The menu bar: each item does what it says, each key reaches its item, and none comes without a
// test.
#include "tests/support/console_bench.h"
#include "tests/support/held_rehearsal.h"
#include "tests/support/shown_words.h"
#include "tests/ui/views/menu_items.h"
#include "ui/board/board_view.h"
#include "ui/bridge/console_settings.h"
#include "ui/forecast/forecast_view.h"
#include "ui/theme/formatting.h"
#include "ui/window/command_palette.h"
#include "ui/window/status/drawer.h"
#include "ui/widgets/handbook.h"
#include "ui/window/keeping_acts.h"
#include "ui/window/limits_dialog.h"
#include "ui/window/main_window.h"
#include "ui/window/shortcut_sheet.h"
#include "ui/window/status/status_message_bar.h"

#include <QAction>
#include <QDirIterator>
#include <QDockWidget>
#include <QFileDialog>
#include <QInputDialog>
#include <QLineEdit>
#include <QMenu>
#include <QMenuBar>
#include <QPushButton>
#include <QSignalSpy>
#include <QStyle>
#include <QTemporaryDir>
#include <QTextBrowser>
#include <QtTest>

#include <algorithm>
#include <functional>
#include <map>

using namespace foreshard;
using namespace foreshard::ui;

namespace {

struct Item {
    QString text;
    QAction* action;
};

void collect(QMenu& menu, std::vector<Item>& items)
{
    Q_EMIT menu.aboutToShow();  // some fill themselves only then
    for (QAction* action : menu.actions()) {
        if (action->isSeparator()) continue;
        if (action->menu() != nullptr)
            collect(*action->menu(), items);
        else
            items.push_back({action->text().remove(QLatin1Char('&')), action});
    }
}

std::vector<Item> itemsOf(const MainWindow& window)
{
    std::vector<Item> items;
    for (const QAction* action : window.menuBar()->actions())
        collect(*action->menu(), items);
    return items;
}

QString sourcesOfTests()
{
    QString all;
    QDirIterator files(QStringLiteral(FORESHARD_SOURCE_DIR "/tests/ui"),
                       {QStringLiteral("tst_*.cpp")}, QDir::Files, QDirIterator::Subdirectories);
    while (files.hasNext()) {
        QFile file(files.next());
        if (file.open(QIODevice::ReadOnly)) all += QString::fromUtf8(file.readAll());
    }
    return all;
}

// Answers the dialog that the next act opens and waits for.
template <class Dialog>
class Answer {
public:
    explicit Answer(std::function<void(Dialog&)> answer)
    {
        QObject::connect(&timer_, &QTimer::timeout, &timer_, [this, answer] {
            auto* dialog = qobject_cast<Dialog*>(QApplication::activeModalWidget());
            if (dialog == nullptr) return;
            timer_.stop();
            answer(*dialog);
            static_cast<QDialog*>(dialog)->accept();
        });
        timer_.start(5);
    }

private:
    QTimer timer_;
};

struct Stage {
    ConsoleBench bench;
    std::shared_ptr<HeldRehearsal> rehearsal = rehearseWhenTold(bench.bridge);
    MainWindow window;
    QTemporaryDir folder;

    explicit Stage(bool persist = false) : window(bench.bridge, bench.theme, {.persist = persist})
    {
        bench.run(40);
        window.resize(1280, 800);
        window.show();
        (void)QTest::qWaitForWindowActive(&window);
        bench.run(1);
    }
    QAction* find(const QString& text) const
    {
        for (const Item& item : itemsOf(window))
            if (item.text == text) return item.action;
        qFatal("no such item: %s", qPrintable(text));
    }
    void choose(const QString& text) const
    {
        QAction* action = find(text);
        QVERIFY2(action->isEnabled(), qPrintable(text));
        action->trigger();
    }
    void press(const QKeySequence& key) const
    {
        QVERIFY(QApplication::focusWidget() != nullptr);
        QTest::keySequence(QApplication::focusWidget(), key);
    }
    // What the item writes into the file that its dialog is given.
    QByteArray savedBy(const QString& item, const QString& name)
    {
        const QString path = folder.filePath(name);
        const Answer<QFileDialog> answer([&](QFileDialog& dialog) { dialog.selectFile(path); });
        choose(item);
        if (!QTest::qWaitFor([&] { return QFile(path).size() > 0; })) return {};
        QFile file(path);
        return file.open(QIODevice::ReadOnly) ? file.readAll() : QByteArray();
    }
};

}  // namespace

class MenusTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void initTestCase() { QCoreApplication::setAttribute(Qt::AA_DontUseNativeDialogs); }

    void eachItem_hasATestThatShowsItsEffect()
    {
        const Stage stage;
        const QString tests = sourcesOfTests();
        std::map<QString, QString> tested;
        for (const Tested& one : kTested)
            tested[QString::fromUtf8(one.item)] = QLatin1String(one.test);
        for (const Item& item : itemsOf(stage.window)) {
            const auto found = tested.find(item.text);
            QVERIFY2(found != tested.end(), qPrintable(item.text + QStringLiteral(" has no test")));
            QVERIFY2(tests.contains(found->second + QStringLiteral("()")),
                     qPrintable(found->second + QStringLiteral(" is no test")));
            tested.erase(found);
        }
        for (const auto& [item, test] : tested)
            QFAIL(qPrintable(item + QStringLiteral(" is no item any more")));
    }

    void eachKey_reachesItsItem_onEveryPageWhereItHolds()
    {
        Stage stage;
        for (QAction* action : stage.window.allActions()) {
            if (action->shortcut().isEmpty()) continue;
            action->disconnect();  // only the way to it is looked at
            const QSignalSpy triggered(action, &QAction::triggered);
            int pressed = 0;
            for (const QString& page : MainWindow::viewNames()) {
                stage.window.showView(page);
                QWidget* focused = QApplication::focusWidget();
                QVERIFY2(focused != nullptr, qPrintable(page));
                const auto* owner = qobject_cast<QWidget*>(action->parent());
                const bool holds = action->shortcutContext() == Qt::WindowShortcut
                                   || owner->isAncestorOf(focused) || owner == focused;
                const bool typed = action->shortcut()[0].keyboardModifiers() == Qt::NoModifier
                                   && qobject_cast<QLineEdit*>(focused) != nullptr;
                if (!holds || typed) continue;
                stage.press(action->shortcut());
                const QString what = action->text() + QStringLiteral(" on ") + page;
                QVERIFY2(triggered.size() == ++pressed, qPrintable(what));
            }
            QVERIFY2(pressed > 0, qPrintable(action->text()));
        }
    }

    void noTwoActions_haveOneKey_whereBothHold()
    {
        const Stage stage;
        const auto holdsIn = [&](const QAction& action) -> const QWidget* {
            const bool everywhere = action.shortcutContext() == Qt::WindowShortcut;
            return everywhere ? &stage.window : qobject_cast<QWidget*>(action.parent());
        };
        const auto actions = stage.window.findChildren<QAction*>();
        for (const QAction* one : actions) {
            for (const QAction* other : actions) {
                if (one == other || one->shortcut().isEmpty()) continue;
                if (one->shortcut() != other->shortcut()) continue;
                const QWidget* here = holdsIn(*one);
                const QWidget* there = holdsIn(*other);
                QVERIFY2(here != there && !here->isAncestorOf(there) && !there->isAncestorOf(here),
                         qPrintable(one->text() + QStringLiteral(" = ") + other->text()));
            }
        }
    }

    void eachTab_hasAMenuEntry()
    {
        const Stage stage;
        for (const Page& page : pages()) {
            for (const PageView& view : page.views) {
                stage.choose(view.title);
                QCOMPARE(stage.window.currentView(), view.name);
            }
        }
    }

    void plansAreNotDraftedUnseen()
    {
        const Stage stage;
        for (const QString& item :
             {QStringLiteral("Balance the load\u2026"), QStringLiteral("Filter the shards")}) {
            stage.choose(QStringLiteral("Timeline"));
            stage.choose(item);
            QCOMPARE(stage.window.currentView(), QStringLiteral("board"));
        }
    }

    void escape_leavesTheNote_alsoWhileAQuestionStands()
    {
        Stage stage;
        stage.window.killNode(NodeId{1});
        stage.press(QKeySequence(QStringLiteral("Ctrl+N")));
        QWidget* field = QApplication::focusWidget();
        stage.press(Qt::Key_Escape);
        QVERIFY(!field->isVisible());
        QVERIFY(stage.window.messages().text().startsWith(QStringLiteral("Kill node 1")));
    }

    void intervalPolicy_inForce_isMarked()
    {
        const Stage stage;
        QVERIFY(stage.find(QStringLiteral("Intervals by class"))->isChecked());
        QVERIFY(!stage.find(QStringLiteral("Intervals fixed at 1 s"))->isChecked());
    }

    void themeFromElsewhere_isTheOneMarked()
    {
        Stage stage;
        stage.bench.theme.apply(*qApp, ThemeKind::kLight);
        QVERIFY(stage.find(QStringLiteral("Light theme"))->isChecked());
        stage.bench.theme.apply(*qApp, ThemeKind::kHighContrast);
        QVERIFY(!stage.find(QStringLiteral("Light theme"))->isChecked());
    }

    void page_isSavedWhereTheDialogSays()
    {
        Stage stage;
        const QByteArray picture =
            stage.savedBy(QStringLiteral("Save this page\u2026"), QStringLiteral("page.png"));
        QVERIFY(picture.startsWith("\x89PNG"));
    }

    void report_isWrittenWhereTheDialogSays()
    {
        Stage stage;
        const Answer<QDialog> range([](QDialog&) {});
        const auto report = stage.savedBy(u"Create a report\u2026"_qs, u"report.md"_qs);
        QVERIFY2(report.startsWith("# "), report.constData());
    }

    void recording_isWrittenWhereTheDialogSays()
    {
        Stage stage;
        stage.bench.bridge.insight().record = [](const ClusterSnapshot&, const SnapshotHistory&,
                                                 const std::string& path) -> Work<bool> {
            return [path](const WorkWatch&) -> Result<bool> {
                QFile file(QString::fromStdString(path));
                return file.open(QIODevice::WriteOnly) && file.write("recorded") > 0;
            };
        };
        const QByteArray recording =
            stage.savedBy(QStringLiteral("Save a recording\u2026"), QStringLiteral("a.fsrec"));
        QCOMPARE(recording, QByteArray("recorded"));
        QTRY_VERIFY(stage.window.messages().text().contains(QStringLiteral("a.fsrec")));
    }

    void supportBundle_isWrittenWhereTheDialogSays()
    {
        Stage stage;
        stage.bench.bridge.insight().supportBundle = [](const ClusterSnapshot&,
                                                        const std::string& path) -> Work<bool> {
            return [path](const WorkWatch&) -> Result<bool> {
                QFile file(QString::fromStdString(path));
                return file.open(QIODevice::WriteOnly) && file.write("bundle") > 0;
            };
        };
        QCOMPARE(stage.savedBy(QStringLiteral("Save a support bundle\u2026"),
                               QStringLiteral("a.json")),
                 QByteArray("bundle"));
    }

    void note_isTypedInPlace_andKeptWithEnter()
    {
        Stage stage;
        stage.press(QKeySequence(QStringLiteral("Ctrl+N")));
        auto* field = qobject_cast<QLineEdit*>(QApplication::focusWidget());
        QVERIFY(field != nullptr);
        QTest::keyClicks(field, QStringLiteral("a new version"));
        QTest::keyClick(field, Qt::Key_Return);
        QVERIFY(!field->isVisible());
        QCOMPARE(stage.window.keeping().notes().front().text, QStringLiteral("a new version"));
        stage.press(QKeySequence(QStringLiteral("Ctrl+N")));
        QTest::keyClicks(field, QStringLiteral("never mind"));
        QTest::keyClick(field, Qt::Key_Escape);
        QVERIFY(!field->isVisible());
        QCOMPARE(stage.window.keeping().notes().size(), std::size_t{1});
    }

    void limits_areAskedFor_fromTheMenu()
    {
        const Stage stage;
        stage.choose(QStringLiteral("Alert thresholds\u2026"));
        const auto* dialog = stage.window.findChild<LimitsDialog*>();
        QVERIFY(dialog != nullptr && dialog->isVisible());
    }

    void quit_closesTheWindow()
    {
        const Stage stage;
        stage.choose(QStringLiteral("Quit"));  // not every desktop has a key for it
        QVERIFY(!stage.window.isVisible());
    }

    void inspector_isHidden_andShownAgain()
    {
        Stage stage;
        stage.bench.bridge.selectShard({5});
        const auto* inspector = stage.window.findChild<QDockWidget*>();
        stage.press(QKeySequence(QStringLiteral("Ctrl+I")));
        QVERIFY(!inspector->isVisible());
        stage.press(QKeySequence(QStringLiteral("Ctrl+I")));
        QVERIFY(inspector->isVisible());
    }

    void defaultLayout_bringsTheInspectorBack()
    {
        Stage stage;
        stage.bench.bridge.selectShard({5});
        auto* inspector = stage.window.findChild<QDockWidget*>();
        stage.choose(QStringLiteral("Inspector"));
        QVERIFY(!inspector->isVisible());
        stage.choose(QStringLiteral("Restore default layout"));
        QVERIFY(inspector->isVisible());
    }

    void drawer_isOpened_andClosedAgain()
    {
        const Stage stage;
        const auto* drawer = stage.window.findChild<Drawer*>();
        stage.press(QKeySequence(QStringLiteral("Ctrl+J")));
        QVERIFY(drawer->isOpen());
        stage.press(QKeySequence(QStringLiteral("Ctrl+J")));
        QVERIFY(!drawer->isOpen());
    }

    void eachTheme_isTaken_andTheOnlyOneThatIsChecked()
    {
        const Stage stage;
        const std::pair<const char*, ThemeKind> themes[] = {
            {"Light theme", ThemeKind::kLight},
            {"High contrast theme", ThemeKind::kHighContrast},
            {"System theme", ThemeKind::kSystem},
            {"Dark theme", ThemeKind::kDark}};
        for (const auto& [item, kind] : themes) {
            stage.choose(QLatin1String(item));
            QCOMPARE(stage.bench.theme.kind(), kind);
            for (const auto& [other, otherKind] : themes)
                QCOMPARE(stage.find(QLatin1String(other))->isChecked(), otherKind == kind);
        }
    }

    void eachLayout_arrangesPageAndPanels()
    {
        Stage stage;
        stage.bench.bridge.selectShard({5});
        const auto* inspector = stage.window.findChild<QDockWidget*>();
        const auto* drawer = stage.window.findChild<Drawer*>();
        stage.choose(QStringLiteral("Incident"));
        QCOMPARE(stage.window.currentView(), QStringLiteral("timeline"));
        QVERIFY(inspector->isVisible() && drawer->isOpen());
        stage.choose(QStringLiteral("Capacity"));
        QCOMPARE(stage.window.currentView(), QStringLiteral("heatmap"));
        QVERIFY(!inspector->isVisible() && !drawer->isOpen());
        stage.choose(QStringLiteral("Watch"));
        QCOMPARE(stage.window.currentView(), QStringLiteral("board"));
        QVERIFY(inspector->isVisible() && !drawer->isOpen());
    }

    void layout_isSavedUnderItsName_andIsInTheMenu()
    {
        Stage stage;
        stage.window.showView(QStringLiteral("raft"));
        const Answer<QInputDialog> answer(
            [](QInputDialog& dialog) { dialog.setTextValue(QStringLiteral("my night shift")); });
        stage.choose(QStringLiteral("Save current layout as\u2026"));
        stage.window.showView(QStringLiteral("board"));
        stage.choose(QStringLiteral("my night shift"));
        QCOMPARE(stage.window.currentView(), QStringLiteral("raft"));
    }

    void language_isKeptForTheNextStart()
    {
        const QTemporaryDir settings;
        QSettings::setPath(QSettings::IniFormat, QSettings::UserScope, settings.path());
        const Stage stage(true);
        for (const auto& [item, code] : {std::pair{"Deutsch", "de"}, std::pair{"English", "en"},
                                         std::pair{"System language", ""}}) {
            stage.choose(QLatin1String(item));
            QCOMPARE(savedLanguage(), QLatin1String(code));
            const Stage next(true);
            QVERIFY2(next.find(QLatin1String(item))->isChecked(), item);
        }
    }

    void reducedMotion_leavesCardsNoTimeToTravel_alsoAtTheNextStart()
    {
        const QTemporaryDir settings;
        QSettings::setPath(QSettings::IniFormat, QSettings::UserScope, settings.path());
        const auto travels = [](const Stage& stage) {
            const auto* board = stage.window.findChild<ShardBoard*>();
            return board->style()->styleHint(QStyle::SH_Widget_Animation_Duration, {}, board) > 0;
        };
        const Stage stage(true);
        QVERIFY(travels(stage));
        stage.choose(QStringLiteral("Reduce motion"));
        QVERIFY(!travels(stage) && !travels(Stage(true)));
    }

    void pause_holdsThePicture_untilItIsLiveAgain()
    {
        Stage stage;
        stage.press(QKeySequence(QStringLiteral("Ctrl+Space")));
        const WallMillis held = stage.bench.bridge.snapshot()->wallMs;
        stage.bench.run(5);
        QCOMPARE(stage.bench.bridge.snapshot()->wallMs, held);
        stage.choose(QStringLiteral("Go live"));
        QVERIFY(stage.bench.bridge.snapshot()->wallMs > held);
    }

    void rehearsal_isShownOnItsPage()
    {
        Stage stage;
        stage.choose(QStringLiteral("Rehearse the open proposal"));
        QCOMPARE(stage.window.currentView(), QStringLiteral("forecast"));
        QVERIFY(showsText(stage.window, QStringLiteral("Rehearsing")));
        stage.rehearsal->curtain.release();
        QTRY_VERIFY(showsText(stage.window, QStringLiteral("node 2: 51 %")));
    }

    void eachIntervalPolicy_isSetAsItIsCalled_onceConfirmed()
    {
        Stage stage;
        const QString title = QStringLiteral("Intervals ");
        int policies = 0;
        for (const Item& item : itemsOf(stage.window)) {
            if (!item.text.startsWith(title)) continue;
            item.action->trigger();
            for (auto* button : stage.window.messages().findChildren<QPushButton*>())
                if (button->text() == QStringLiteral("Set for all shards")) button->click();
            stage.bench.run(1);
            QCOMPARE(title + policyText(stage.bench.bridge.snapshot()->policy), item.text);
            ++policies;
        }
        QCOMPARE(policies, 6);
    }

    void kill_isOfTheSelectedNode_andAskedFirst()
    {
        Stage stage;
        const QString kill = QStringLiteral("Kill (drill)\u2026");
        QVERIFY(!stage.find(kill)->isEnabled());
        stage.bench.bridge.selectNode({2});
        stage.choose(kill);
        QVERIFY(stage.window.messages().text().startsWith(QStringLiteral("Kill node 2")));
        QVERIFY(stage.bench.link.sent().empty());
    }

    void palette_runsWhatIsTyped()
    {
        const Stage stage;
        stage.press(QKeySequence(QStringLiteral("Ctrl+K")));
        QVERIFY(stage.window.findChild<CommandPalette*>()->isVisible());
        QTest::keyClicks(QApplication::focusWidget(), QStringLiteral("heatm"));
        QTest::keyClick(QApplication::focusWidget(), Qt::Key_Return);
        QCOMPARE(stage.window.currentView(), QStringLiteral("heatmap"));
    }

    void handbook_opensAtThePageThatIsSeen()
    {
        Stage stage;
        stage.window.showView(QStringLiteral("heatmap"));
        stage.press(QKeySequence::HelpContents);
        const auto* book = stage.window.findChild<Handbook*>();
        QVERIFY(book != nullptr);
        QVERIFY(book->isVisible());
        const QString text = book->findChild<QTextBrowser*>()->toPlainText();
        QVERIFY2(text.startsWith(QStringLiteral("Heatmap")), qPrintable(text.left(80)));
    }

    void sqlReference_opensFromTheMenu()
    {
        Stage stage;
        stage.choose(QStringLiteral("SQL reference"));
        const auto* book = stage.window.findChild<Handbook*>();
        QVERIFY(book != nullptr && book->isVisible());
        QVERIFY(book->findChild<QTextBrowser*>()->toPlainText().startsWith(u"Queries"));
    }

    void log_isShownFromTheMenu()
    {
        Stage stage;
        stage.choose(QStringLiteral("Show the log"));
        QCOMPARE(stage.window.focusWidget()->accessibleName(), QStringLiteral("Filter the log"));
    }

    void shortcutSheet_hasTheKeysOfTheMenus()
    {
        const Stage stage;
        stage.press(QKeySequence(QStringLiteral("?")));
        const auto* sheet = stage.window.findChild<ShortcutSheet*>();
        QVERIFY(sheet != nullptr);
        QVERIFY(sheet->isVisible());
        QVERIFY(showsText(*sheet, QStringLiteral("Ctrl+K")));
    }

    void about_namesTheLicence()
    {
        Stage stage;
        stage.choose(QStringLiteral("About Foreshard"));
        QVERIFY(stage.window.messages().text().contains(QStringLiteral("GPL-3.0")));
    }
};

QTEST_MAIN(MenusTest)
#include "tst_menus.moc"
