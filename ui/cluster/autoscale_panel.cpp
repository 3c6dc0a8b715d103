#include "ui/cluster/autoscale_panel.h"

#include "ui/bridge/partition_texts.h"
#include "ui/bridge/shard_names.h"
#include "ui/theme/formatting.h"

#include <QComboBox>
#include <QSpinBox>

#include <algorithm>
#include <cmath>

namespace foreshard::ui {
namespace {

constexpr int kNodeLimitMax = 256;
constexpr double kWaitSecondsMax = 86'400;
constexpr double kLatePercentMax = 50;

// Shows no trailing zeros.
class TrimmedSpinBox final : public QDoubleSpinBox {
public:
    using QDoubleSpinBox::QDoubleSpinBox;
    QString textFromValue(double value) const override
    {
        return locale()
            .toString(value, 'f', QLocale::FloatingPointShortest)
            .remove(locale().groupSeparator());
    }
};

QString clockNote(const CapacitySnapshot& capacity)
{
    if (capacity.clockSpeed <= 1) return {};
    return u' '
           + QObject::tr("The clock runs %1 times faster: a node starts in %2 of real time.")
                 .arg(formatNumber(capacity.clockSpeed),
                      formatMillis(static_cast<double>(capacity.terms.leadMs)
                                   / capacity.clockSpeed));
}

AutoscaleSettings settingsOf(const ClusterSnapshot& snapshot)
{
    const CapacityTerms& terms = snapshot.capacity.terms;
    AutoscaleSettings settings{snapshot.capacity.mode, terms.minNodes, terms.maxNodes,
                               terms.lateAfterMs, terms.lateShare};
    // Without limits the engine reports the widest ones, which would be a dangerous default.
    if (settings.mode == AutoscaleMode::kOff && settings.maxNodes == kNodeLimitMax)
        settings.maxNodes =
            std::max(settings.minNodes, static_cast<std::uint32_t>(snapshot.nodes.size()));
    return settings;
}

QString wantedReason(const CapacitySnapshot& capacity)
{
    if (capacity.mode == AutoscaleMode::kOff)
        return QObject::tr("Autoscaling is off: the number of nodes stays as it is.");
    if (capacity.wanted == 0) return QObject::tr("The autoscaler is still measuring the load.");
    switch (capacity.cause) {
        case CapacityCause::kLoad:
            return QObject::tr("The wanted number of nodes follows the measured load.");
        case CapacityCause::kBacklog:
            return QObject::tr("The wanted number of nodes follows the backlog.");
        case CapacityCause::kForecast:
            return QObject::tr("The wanted number of nodes follows the forecast.");
        case CapacityCause::kExpectation:
            return QObject::tr("The wanted number of nodes follows a declared peak.");
        case CapacityCause::kLimits:
            return QObject::tr("The wanted number of nodes follows the limits.");
    }
    return {};
}

void addLabelled(QGridLayout& grid, const QString& name, QWidget* field)
{
    const int column = grid.count() / 2;
    auto* label = new QLabel(name, field->parentWidget());
    label->setProperty("role", QStringLiteral("soft"));
    field->setAccessibleName(name);
    grid.addWidget(label, 0, column);
    grid.addWidget(field, 1, column);
    grid.setColumnStretch(column, 1);
}

}  // namespace

AutoscalePanel::AutoscalePanel(EngineBridge& bridge, const Theme& theme, QWidget* parent)
    : ClusterPanel(theme, QObject::tr("Autoscaling"), parent),
      bridge_(bridge),
      form_(new QWidget(this)),
      mode_(new QComboBox(form_)),
      min_(new QSpinBox(form_)),
      max_(new QSpinBox(form_)),
      wait_(new TrimmedSpinBox(form_)),
      late_(new TrimmedSpinBox(form_))
{
    accept_ = addButton(QObject::tr("Accept proposal"),
                        [this] { bridge_.send(AutoscaleCommand{.accept = true}, {}); });
    revert_ = addButton(QObject::tr("Revert"), [this] { fillForm(); });
    apply_ = addButton(QObject::tr("Apply settings"), [this] { apply(); });
    apply_->setProperty("role", QStringLiteral("primary"));
    addFigures(theme);
    addForm();
    note_ = addNote();
    problem_ = addNote();
    problem_->setProperty("role", QStringLiteral("failed"));
    fillForm();
}

void AutoscalePanel::addFigures(const Theme& theme)
{
    auto* grid = new QGridLayout;
    grid->setVerticalSpacing(0);
    for (const QString& name :
         {QObject::tr("In service"), QObject::tr("Starting"), QObject::tr("Draining"),
          QObject::tr("Wanted"), QObject::tr("Time to start one")}) {
        auto* figure = new QLabel(this);
        figure->setFont(theme.number());
        connect(&theme, &Theme::changed, figure,
                [figure, &theme] { figure->setFont(theme.number()); });
        addLabelled(*grid, name, figure);
        figures_ << figure;
    }
    column().addLayout(grid);
}

void AutoscalePanel::addForm()
{
    mode_->addItems({QObject::tr("Off"), QObject::tr("Propose only"), QObject::tr("Automatic")});
    min_->setRange(1, kNodeLimitMax);
    max_->setRange(1, kNodeLimitMax);
    wait_->setRange(0.01, kWaitSecondsMax);
    wait_->setSuffix(QStringLiteral(" s"));
    late_->setRange(0.01, kLatePercentMax);
    late_->setSuffix(QStringLiteral(" %"));
    auto* grid = new QGridLayout(form_);
    grid->setContentsMargins(0, space::kInCard, 0, 0);
    addLabelled(*grid, QObject::tr("Mode"), mode_);
    addLabelled(*grid, QObject::tr("Minimum"), min_);
    addLabelled(*grid, QObject::tr("Maximum"), max_);
    addLabelled(*grid, QObject::tr("A record is late after"), wait_);
    addLabelled(*grid, QObject::tr("Late records allowed"), late_);
    column().addWidget(form_);
    for (QAbstractSpinBox* box : form_->findChildren<QAbstractSpinBox*>())
        box->setButtonSymbols(QAbstractSpinBox::NoButtons);
    const auto edited = [this] { updateButtons(); };
    connect(mode_, &QComboBox::currentIndexChanged, this, edited);
    for (const QSpinBox* box : {min_, max_})
        connect(box, &QSpinBox::valueChanged, this, edited);
    for (const QDoubleSpinBox* box : {wait_, late_})
        connect(box, &QDoubleSpinBox::valueChanged, this, edited);
}

AutoscaleSettings AutoscalePanel::entered() const
{
    return {static_cast<AutoscaleMode>(mode_->currentIndex()),
            static_cast<std::uint32_t>(min_->value()), static_cast<std::uint32_t>(max_->value()),
            std::llround(wait_->value() * 1000), late_->value() / 100};
}

void AutoscalePanel::fillForm()
{
    mode_->setCurrentIndex(static_cast<int>(engine_.mode));
    min_->setValue(static_cast<int>(engine_.minNodes));
    max_->setValue(static_cast<int>(engine_.maxNodes));
    wait_->setValue(static_cast<double>(engine_.lateAfterMs) / 1000);
    late_->setValue(engine_.lateShare * 100);
    filled_ = entered();
    updateButtons();
}

void AutoscalePanel::apply()
{
    const AutoscaleSettings wanted = entered();
    AutoscaleCommand command{true, wanted.mode, wanted.minNodes, wanted.maxNodes};
    if (wanted.lateAfterMs != filled_.lateAfterMs) command.lateAfterMs = wanted.lateAfterMs;
    if (wanted.lateShare != filled_.lateShare) command.lateShare = wanted.lateShare;
    bridge_.send(command, {});
}

void AutoscalePanel::updateButtons()
{
    const QString locked = changeObstacle(bridge_);
    const bool edited = entered() != filled_;
    const QString invalid = min_->value() > max_->value()
                                ? QObject::tr("The minimum must not exceed the maximum.")
                                : QString();
    form_->setEnabled(locked.isEmpty());
    revert_->setEnabled(edited);
    enableUnless(*accept_, {locked});
    enableUnless(*apply_,
                 {locked, invalid, edited ? QString() : QObject::tr("No setting has changed.")});
    const SnapshotPtr& newest = bridge_.newest();
    problem_->setText(invalid.isEmpty() && newest ? engineText(newest->capacity.problem) : invalid);
    problem_->setVisible(!problem_->text().isEmpty());
}

bool AutoscalePanel::hasFigures() const
{
    const SnapshotPtr& snapshot = bridge_.newest();
    return snapshot && bridge_.live() && !bridge_.rewound() && !bridge_.showsFuture()
           && !isOnePartition(snapshot.get());
}

void AutoscalePanel::refresh()
{
    if (!hasFigures()) return;
    const SnapshotPtr& snapshot = bridge_.newest();
    if (const AutoscaleSettings now = settingsOf(*snapshot); now != engine_) {
        engine_ = now;
        fillForm();
    }
    const CapacitySnapshot& capacity = snapshot->capacity;
    const bool decided = capacity.mode != AutoscaleMode::kOff && capacity.wanted != 0;
    const QStringList texts{
        formatCount(capacity.live), formatCount(capacity.starting), formatCount(capacity.draining),
        decided ? formatCount(capacity.wanted) : unknownText(),
        capacity.leadMeasured ? formatSpan(capacity.terms.leadMs) : unknownText()};
    for (qsizetype i = 0; i < texts.size(); ++i)
        figures_[i]->setText(texts[i]);
    note_->setText(withMachineWords(*snapshot, wantedReason(capacity) + clockNote(capacity)));
    accept_->setVisible(decided && capacity.mode == AutoscaleMode::kPropose
                        && capacity.wanted != capacity.live + capacity.starting);
    updateButtons();
}

}  // namespace foreshard::ui
