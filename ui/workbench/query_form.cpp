#include "ui/workbench/query_form.h"

#include "ui/start/form_parts.h"
#include "ui/theme/coded_texts.h"
#include "ui/theme/formatting.h"
#include "ui/workbench/slow_work.h"
#include "ui/workbench/sql_editor.h"
#include "ui/workbench/sql_statements.h"

#include <QCheckBox>
#include <QComboBox>
#include <QFormLayout>
#include <QMenu>

namespace foreshard::ui {
namespace {

// The entries of the catalog follow.
enum SinkChoice : std::uint8_t {
    kNoSink,
    kSqliteSink,
    kFileSink
};

QString typedOrHinted(const QLineEdit& field)
{
    return field.text().trimmed().isEmpty() ? field.placeholderText() : field.text().trimmed();
}

QStringList choicesOf(const std::vector<std::string>& names)
{
    QStringList all;
    for (const std::string& name : names)
        all << QString::fromStdString(name);
    return all;
}

QStringList aggregatesOf(const TableColumns& table)
{
    QStringList calls{QStringLiteral("count(*)")};
    for (const QString& column : choicesOf(table.numbers))
        for (const char* function : {"sum(%1)", "avg(%1)", "min(%1)", "max(%1)"})
            calls << QLatin1String(function).arg(column);
    for (const QString& column : choicesOf(table.columns))
        calls << QStringLiteral("count(DISTINCT %1)").arg(column);
    return calls;
}

QString freeViewName(const QueryRecipe& recipe, const std::vector<std::string>& taken)
{
    const std::string second = recipe.joined.name.empty() ? "summary" : recipe.joined.name;
    QString stem =
        unquotedName(QString::fromStdString(recipe.source.name + '_' + second)).replace(u' ', u'_');
    if (stem.at(0).isDigit()) stem.prepend(u'_');
    QString name = stem;
    for (int n = 2; choicesOf(taken).contains(name, Qt::CaseInsensitive); ++n)
        name = stem + u'_' + QString::number(n);
    return name;
}

}  // namespace

QueryForm::QueryForm(const Theme& theme, Scope scope, QWidget* parent)
    : QDialog(parent), scope_(std::move(scope)), form_(new QFormLayout)
{
    setWindowTitle(tr("Build a query"));
    setAttribute(Qt::WA_DeleteOnClose);
    auto* column = new QVBoxLayout(this);
    column->addLayout(form_);
    buildTables();
    buildGrouping();
    buildSink();
    text_ = new SqlEditor(
        theme, [](const QString&) { return QStringList(); }, this);
    text_->setAccessibleName(tr("SQL of the form"));
    text_->setReadOnly(true);
    text_->setFocusPolicy(Qt::NoFocus);
    column->addWidget(text_, 1);
    column->addWidget(note_ = makeNote(tr("Error in the form"), this));
    addDialogButtons(*this, tr("Write SQL"), [this] { submit(); });
    resize(820, 640);
    followTables();
}

QComboBox* QueryForm::makeChoice(const QString& name, const QStringList& items)
{
    QComboBox* box = makeOptions(name, items, this);
    connect(box, &QComboBox::currentIndexChanged, this, &QueryForm::followChange);
    return box;
}

QLineEdit* QueryForm::makeLine(const QString& name, const QString& hint)
{
    QLineEdit* field = makeField(name, this);
    field->setPlaceholderText(hint);
    connect(field, &QLineEdit::textChanged, this, &QueryForm::followChange);
    return field;
}

QWidget* QueryForm::makeAddMenu(QLineEdit* list, const QString& title)
{
    QPushButton* button = makeFormButton(title, this);
    auto* menu = new QMenu(button);
    button->setMenu(menu);
    connect(menu, &QMenu::aboutToShow, this, [this, menu, list] {
        menu->clear();
        const TableColumns table = columnsOfRecipe(recipe());
        for (const QString& item : list == groups_ ? choicesOf(table.columns) : aggregatesOf(table))
            menu->addAction(item, list, [list, item] {
                list->setText(list->text().isEmpty()
                                  ? item
                                  : QStringLiteral("%1, %2").arg(list->text(), item));
            });
    });
    return button;
}

void QueryForm::addRow(const QString& label, const QWidgetList& fields)
{
    auto* row = new QHBoxLayout;
    for (QWidget* field : fields)
        row->addWidget(field, field->inherits("QLineEdit") || field->inherits("QComboBox") ? 1 : 0);
    form_->addRow(label, row);
}

void QueryForm::buildTables()
{
    QStringList names;
    for (const TableColumns& table : scope_.tables)
        names << QString::fromStdString(table.name);
    source_ = makeChoice(tr("Source"), names);
    join_ = {makeChoice(tr("Join with"), QStringList(tr("No join")) + names),
             makeChoice(tr("Key of the source"), {}), makeChoice(tr("Key of the joined table"), {}),
             makeLine(tr("Time limit"), {}), new QCheckBox(tr("Keep rows without a match"), this)};
    join_.within->setToolTip(
        tr("Joins rows whose event times are at most this far apart, such as 5m"));
    addRow(tr("Source"), {source_});
    addRow(tr("Join with"), {join_.table, new QLabel(QStringLiteral("ON"), this), join_.sourceKey,
                             new QLabel(QStringLiteral("="), this), join_.joinedKey});
    addRow(tr("Time limit"), {join_.within, join_.unmatched});
    for (const QComboBox* table : {source_, join_.table})
        connect(table, &QComboBox::currentIndexChanged, this, &QueryForm::followTables);
    connect(join_.unmatched, &QCheckBox::toggled, this, &QueryForm::followChange);
}

void QueryForm::buildGrouping()
{
    addRow(tr("Filter"), {filter_ = makeLine(tr("Filter"), tr("All rows"))});
    groups_ = makeLine(tr("Group by"), {});
    addRow(tr("Group by"), {groups_, makeAddMenu(groups_, tr("Add column"))});
    window_ = makeChoice(tr("Window"), {tr("No window"), tr("Tumbling window"),
                                        tr("Sliding window"), tr("Session window")});
    size_ = makeLine(tr("Window size"), QStringLiteral("1m"));
    slide_ = makeLine(tr("Window slide"), QStringLiteral("10s"));
    addRow(tr("Window"), {window_, new QLabel(tr("Size or gap"), this), size_,
                          new QLabel(tr("Slide"), this), slide_});
    aggregates_ = makeLine(tr("Aggregates"), {});
    aggregates_->setText(QStringLiteral("count(*)"));
    addRow(tr("Aggregates"), {aggregates_, makeAddMenu(aggregates_, tr("Add aggregate"))});
    addRow(tr("View name"), {view_ = makeLine(tr("View name"), {})});
}

void QueryForm::buildSink()
{
    sink_ = {makeChoice(tr("Sink"),
                        {tr("No sink"), QStringLiteral("SQLite"), tr("CSV, JSON or Parquet file")}),
             makeLine(tr("Sink path"), {}), makeLine(tr("Table, topic or subject"), {})};
    sink_.target->setToolTip(sink_.target->accessibleName());
    if (const auto entries = scope_.sql->entries(); entries.ok())
        for (const CatalogEntry& entry : *entries)
            if (std::ranges::count(entry.roles, TableRole::kSink) > 0)
                sink_.kind->addItem(plainText(entry.title, 40),
                                    QString::fromStdString(entry.address));
    addRow(tr("Sink"), {sink_.kind, sink_.path, sink_.target});
}

void QueryForm::followTables()
{
    const QueryRecipe now = recipe();
    const auto offer = [](QComboBox* box, const std::vector<std::string>& columns,
                          const QString& key) {
        box->clear();
        if (!key.isEmpty()) box->addItems(choicesOf(columns));
        box->setCurrentText(key);
    };
    const auto [sourceKey, joinedKey] = guessJoinKeys(now.source, now.joined);
    offer(join_.sourceKey, now.source.columns, sourceKey);
    offer(join_.joinedKey, now.joined.columns, joinedKey);
    const bool timed =
        !now.source.time.empty() && (now.joined.name.empty() || !now.joined.time.empty());
    if (!timed || now.window == WindowKind::kNone) window_->setCurrentIndex(timed ? 1 : 0);
    view_->setPlaceholderText(freeViewName(now, scope_.takenNames));
    followChange();
}

void QueryForm::followChange()
{
    if (note_ == nullptr) return;  // still being built
    const QueryRecipe now = recipe();
    for (QWidget* field :
         QWidgetList{join_.sourceKey, join_.joinedKey, join_.within, join_.unmatched})
        field->setEnabled(!now.joined.name.empty());
    join_.within->setPlaceholderText(now.window == WindowKind::kNone
                                         ? tr("None: the join keeps all rows")
                                         : tr("Both rows are in the same window"));
    size_->setEnabled(now.window != WindowKind::kNone);
    slide_->setEnabled(now.window == WindowKind::kSliding);
    const int sink = sink_.kind->currentIndex();
    const QString name = unquotedName(now.view);
    sink_.path->setVisible(sink == kSqliteSink || sink == kFileSink);
    sink_.path->setPlaceholderText(
        QLatin1String(sink == kFileSink ? "~/%1.csv" : "~/%1.db").arg(name));
    sink_.target->setVisible(sink != kNoSink && sink != kFileSink);
    sink_.target->setPlaceholderText(name);
    const Result<QString> text = statements();
    if (text.ok()) text_->setPlainText(*text);
    showNote(*note_, text.ok() ? QString() : errorText(text.error()), true);
}

QueryRecipe QueryForm::recipe() const
{
    const auto table = [this](int i) {
        return i < 0 ? TableColumns{} : scope_.tables.at(static_cast<std::size_t>(i));
    };
    return {.view = typedOrHinted(*view_),
            .source = table(source_->currentIndex()),
            .joined = table(join_.table->currentIndex() - 1),
            .sourceKey = join_.sourceKey->currentText(),
            .joinedKey = join_.joinedKey->currentText(),
            .keepsUnmatched = join_.unmatched->isChecked(),
            .within = join_.within->text().trimmed(),
            .filter = filter_->text().trimmed(),
            .groups = groups_->text(),
            .window = static_cast<WindowKind>(window_->currentIndex()),
            .size = typedOrHinted(*size_),
            .slide = typedOrHinted(*slide_),
            .aggregates = aggregates_->text()};
}

Result<QString> QueryForm::statements() const
{
    FS_TRY(QString view, sqlOfRecipe(recipe()));
    const int kind = sink_.kind->currentIndex();
    if (kind == kNoSink) return view;
    const std::string path = absolutePathOf(typedOrHinted(*sink_.path)).toStdString();
    const std::string address = kind == kSqliteSink ? "sqlite:" + path
                                : kind == kFileSink
                                    ? path
                                    : sink_.kind->currentData().toString().toStdString();
    const std::string target = kind == kFileSink ? "" : typedOrHinted(*sink_.target).toStdString();
    // Declaring a sink opens nothing, so it does not block.
    FS_TRY(const DeclaredTable sink,
           scope_.sql->declare({address, target, TableRole::kSink, scope_.takenNames}, {}));
    return QStringLiteral("%1\n\n%2\nINSERT INTO %3 SELECT * FROM %4;")
        .arg(view, QString::fromStdString(sink.statement), QString::fromStdString(sink.name),
             recipe().view);
}

void QueryForm::submit()
{
    const Result<QString> text = statements();
    if (!text.ok()) return;
    slowWork<PreparedQuery>(
        this,
        [sql = scope_.sql, all = scope_.declarations + "\n;" + text->toStdString()] {
            return sql->prepare(all, {});
        },
        [this, text](const Result<PreparedQuery>& checked) {
            if (!isVisible()) return;
            if (checked->problem)
                return showNote(*note_, engineText(checked->problem->message, 600), true);
            accept();
            Q_EMIT written(*text);
        });
}

}  // namespace foreshard::ui
