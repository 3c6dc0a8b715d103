#include "ui/start/start_page.h"

#include "ui/start/stream_dialog.h"
#include "ui/theme/formatting.h"
#include "ui/theme/icons.h"

#include <QComboBox>
#include <QFileDialog>
#include <QFormLayout>
#include <QHBoxLayout>
#include <QLabel>
#include <QLineEdit>
#include <QListWidget>
#include <QPushButton>
#include <QShortcut>
#include <QVBoxLayout>

#include <utility>

namespace foreshard::ui {

StartPage::StartPage(const Theme& theme, StreamPreviewer preview, QWidget* parent)
    : QDialog(parent), theme_(theme), preview_(std::move(preview))
{
    setWindowTitle(tr("Foreshard"));
    setWindowIcon(applicationIcon());
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(2 * space::kAroundPanel, 2 * space::kAroundPanel,
                               2 * space::kAroundPanel, 2 * space::kAroundPanel);
    column->setSpacing(space::kAroundPanel);
    auto* title = new QLabel(tr("What do you want to open?"), this);
    title->setFont(theme_.title());
    column->addWidget(title);
    problem_ = new QLabel(this);
    problem_->setTextFormat(Qt::PlainText);
    problem_->setWordWrap(true);
    problem_->setProperty("role", QStringLiteral("failed"));
    problem_->hide();
    column->addWidget(problem_);
    buildWays(column);
    buildForm(column);
    buildRecent(column);
    column->setStretchFactor(list_, 8);
    column->addStretch(1);
    resize(720, 560);
}

void StartPage::showProblem(const QString& problem)
{
    problem_->setText(problem);
    problem_->setVisible(!problem.isEmpty());
}

void StartPage::buildWays(QLayout* column)
{
    auto* row = new QHBoxLayout;
    const auto way = [this, row](const QString& text, const QString& what, auto act) {
        auto* one = new QVBoxLayout;
        auto* button = new QPushButton(text, this);
        auto* words = new QLabel(what, this);
        words->setWordWrap(true);
        words->setProperty("role", QStringLiteral("soft"));
        one->addWidget(button);
        one->addWidget(words);
        one->addStretch(1);
        row->addLayout(one, 1);
        connect(button, &QPushButton::clicked, this, act);
        return button;
    };
    way(tr("Start the demo"),
        tr("An embedded cluster on a synthetic stream. Its data is deleted when you quit."),
        [this] { choose({}); })
        ->setDefault(true);
    way(tr("Read a file\u2026"),
        tr("Process a CSV, JSON Lines or log file with an embedded engine, or open a recording."),
        [this] { openStream(); })
        ->setEnabled(static_cast<bool>(preview_));
    way(tr("Open a data directory\u2026"),
        tr("Inspect the data of a stopped or running engine, read-only."),
        [this] { openDirectory(); });
    static_cast<QVBoxLayout*>(column)->addLayout(row);
}

void StartPage::buildForm(QLayout* column)
{
    auto* form = new QFormLayout;
    where_ = new QLineEdit(this);
    where_->setPlaceholderText(tr("ipc:///tmp/orders.sock or tcp://127.0.0.1:7000"));
    where_->setToolTip(
        tr("For a cluster, a comma-separated list: tcp://a@10.0.0.1:7400,tcp://b@10.0.0.2:7400"));
    name_ = new QLineEdit(this);
    name_->setPlaceholderText(tr("display name"));
    mode_ = new QComboBox(this);
    mode_->addItems({tr("Direct: a dropped card moves immediately"),
                     tr("Guarded: every change needs confirmation"), tr("Read-only")});
    colour_ = new QComboBox(this);
    colour_->addItems({tr("None"), tr("Production"), tr("Staging"), tr("Test")});
    connect_ = new QPushButton(tr("Connect"), this);
    connect_->setEnabled(false);
    form->addRow(tr("Engine address"), where_);
    form->addRow(tr("Name"), name_);
    form->addRow(tr("Changes"), mode_);
    form->addRow(tr("Environment"), colour_);
    form->addRow(QString(), connect_);
    connect(where_, &QLineEdit::textChanged, this,
            [this](const QString& text) { connect_->setEnabled(!text.trimmed().isEmpty()); });
    connect(connect_, &QPushButton::clicked, this, &StartPage::connectFromForm);
    static_cast<QVBoxLayout*>(column)->addLayout(form);
}

void StartPage::buildRecent(QLayout* column)
{
    list_ = new QListWidget(this);
    list_->setAccessibleName(tr("Recent"));
    list_->setToolTip(tr("Enter or double-click opens an entry; Del removes it from the list"));
    column->addWidget(list_);
    fillRecent();
    const auto current = [this]() -> const SavedCluster* {
        const int row = list_->currentRow();
        return row < 0 ? nullptr : &recent_[static_cast<std::size_t>(row)];
    };
    connect(list_, &QListWidget::itemActivated, this, [this, current] {
        if (const SavedCluster* cluster = current()) choose(SavedCluster(*cluster));
    });
    connect(list_, &QListWidget::currentRowChanged, this, [this, current] {
        const SavedCluster* cluster = current();
        if (cluster != nullptr && cluster->kind == ClusterKind::kConnect) edit(*cluster);
    });
    auto* forget = new QShortcut(QKeySequence::Delete, list_);
    forget->setContext(Qt::WidgetShortcut);
    connect(forget, &QShortcut::activated, this, [this, current] {
        if (const SavedCluster* cluster = current()) forgetCluster(*cluster);
        fillRecent();
    });
}

void StartPage::fillRecent()
{
    const QSignalBlocker quiet(list_);
    recent_ = savedClusters();
    list_->clear();
    for (const SavedCluster& cluster : recent_) {
        const QString kind = cluster.kind == ClusterKind::kOpen     ? tr("directory")
                             : cluster.kind == ClusterKind::kStream ? tr("stream")
                                                                    : tr("engine");
        const QString title = titleOf(cluster);
        const bool says = title == cluster.where || cluster.kind == ClusterKind::kStream;
        list_->addItem(says ? QStringLiteral("%1   (%2)").arg(title, kind)
                            : QStringLiteral("%1   (%2 %3)").arg(title, kind, cluster.where));
    }
    list_->setVisible(!recent_.empty());
}

void StartPage::edit(const SavedCluster& cluster)
{
    where_->setText(cluster.where);
    name_->setText(cluster.name);
    mode_->setCurrentIndex(static_cast<int>(cluster.mode));
    colour_->setCurrentIndex(static_cast<int>(cluster.colour));
}

void StartPage::choose(const SavedCluster& cluster)
{
    chosen_ = cluster;
    accept();
}

void StartPage::connectFromForm()
{
    choose({ClusterKind::kConnect, where_->text().trimmed(), name_->text().trimmed(),
            static_cast<ClusterMode>(mode_->currentIndex()),
            static_cast<ClusterColour>(colour_->currentIndex())});
}

void StartPage::openStream()
{
    const QString path =
        QFileDialog::getOpenFileName(this, tr("CSV, JSON lines, a log or a recording"));
    if (!path.isEmpty()) previewFile(path);
}

void StartPage::previewFile(const QString& path)
{
    if (path.endsWith(QStringLiteral(".fsrec")))
        return choose({ClusterKind::kOpen, path, {}, ClusterMode::kReadOnly});
    Result<StreamPreview> preview = preview_(path.toStdString());
    if (!preview.ok()) return showProblem(engineText(preview.error().message));
    StreamDialog dialog(theme_, *std::move(preview), this);
    if (dialog.exec() == QDialog::Accepted) choose({ClusterKind::kStream, textOf(dialog.words())});
}

void StartPage::openDirectory()
{
    const QString directory =
        QFileDialog::getExistingDirectory(this, tr("The data directory of an engine"));
    if (!directory.isEmpty()) choose({ClusterKind::kOpen, directory, {}, ClusterMode::kReadOnly});
}

}  // namespace foreshard::ui
