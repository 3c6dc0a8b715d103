#include "ui/window/sample_guide.h"

#include "ui/bridge/commands/shard_commands.h"
#include "ui/bridge/console_hooks.h"
#include "ui/bridge/shard_names.h"
#include "ui/forecast/card_list.h"
#include "ui/theme/unit_wrap.h"
#include "ui/window/sample_texts.h"

#include <QBoxLayout>
#include <QDialog>
#include <QLabel>
#include <QPlainTextEdit>
#include <QPushButton>

namespace foreshard::ui {
namespace {

void showSampleSql(const QString& sql, const Theme& theme, QWidget* parent)
{
    auto* dialog = new QDialog(parent);
    dialog->setAttribute(Qt::WA_DeleteOnClose);
    dialog->setWindowTitle(QObject::tr("The sample's SQL"));
    auto* text = new QPlainTextEdit(sql, dialog);
    text->setAccessibleName(dialog->windowTitle());
    text->setReadOnly(true);
    text->setFont(theme.mono());
    (new QVBoxLayout(dialog))->addWidget(text);
    dialog->resize(860, 520);
    dialog->show();
}

}  // namespace

SampleGuide::SampleGuide(EngineBridge& bridge, const SampleStory& story, const Theme& theme,
                         QWidget* parent)
    : QFrame(parent),
      bridge_(bridge),
      story_(story),
      title_(makeWrappedLabel(this, theme.title())),
      text_(makeWrappedLabel(this, theme.body()))
{
    setProperty("role", QStringLiteral("message"));
    title_->setObjectName(QStringLiteral("sampleStep"));
    // The board must not move when the text changes.
    text_->setFixedHeight(2 * QFontMetrics(theme.body()).lineSpacing() + space::kUnit);
    text_->setAlignment(Qt::AlignTop);
    auto* head = new QHBoxLayout;
    head->setSpacing(space::kInCard);
    head->addWidget(title_, 1);
    const auto add = [this, head](const QString& text, auto act) {
        auto* button = new QPushButton(text, this);
        connect(button, &QPushButton::clicked, this, act);
        head->addWidget(button);
        return button;
    };
    kill_ = add({}, [this] {
        if (const ShardSnapshot* hot = hotShard()) killNode(bridge_, hot->node);
    });
    kill_->setProperty("role", QStringLiteral("primary"));
    add(tr("Show the SQL"), [this, &theme] { showSampleSql(story_.state().sql, theme, this); });
    const auto open = [this](bool onCluster) {
        return [this, onCluster] {
            bridge_.hooks()->openDemo(
                QLatin1String(onCluster ? kClusterSampleScenario : kSampleScenario));
        };
    };
    const bool onCluster = story_.state().onCluster;
    again_ = add(tr("Play again"), open(onCluster));
    add(onCluster ? tr("Stop cluster and return") : tr("Repeat on a real cluster"),
        open(!onCluster));
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(space::kAroundPanel, space::kUnit, space::kAroundPanel, 0);
    column->setSpacing(0);
    column->addLayout(head);
    column->addWidget(text_);
    auto* timer = new QTimer(this);
    connect(timer, &QTimer::timeout, this, &SampleGuide::refresh);
    timer->start(5 * kSnapshotPeriodMs);
    refresh();
}

const ShardSnapshot* SampleGuide::hotShard() const
{
    if (!bridge_.newest()) return nullptr;
    const std::vector<ShardSnapshot>& shards = bridge_.newest()->shards;
    const auto hot = std::ranges::find(shards, story_.state().hot, &ShardSnapshot::id);
    return hot == shards.end() ? nullptr : &*hot;
}

void SampleGuide::refresh()
{
    const SampleState state = story_.state();
    const ClusterSnapshot none;
    const ClusterSnapshot& now = bridge_.newest() ? *bridge_.newest() : none;
    SampleCaption caption = sampleCaption(state, now);
    if (!state.problem.empty()) caption = {tr("The sample has failed"), engineText(state.problem)};
    title_->setText(caption.title);
    text_->setText(keepUnits(caption.text));
    text_->setToolTip(caption.text.toHtmlEscaped());
    setLabelRole(text_, state.problem.empty() ? "" : "failed");
    again_->setVisible(state.step == SampleStep::kFailure || state.step == SampleStep::kEnded
                       || !state.problem.empty());
    const ShardSnapshot* hot = hotShard();
    kill_->setVisible(state.step == SampleStep::kFailure && hot != nullptr && now.drills.empty()
                      && !bridge_.readOnly());
    if (hot != nullptr) kill_->setText(tr("Kill %1").arg(nodeName(now, hot->node)));
}

}  // namespace foreshard::ui
