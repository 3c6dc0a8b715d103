#include "ui/start/job_form.h"

#include "engine/common/model/plain_text.h"
#include "ui/start/job_texts.h"
#include "ui/theme/formatting.h"

#include <QBoxLayout>
#include <QComboBox>
#include <QFormLayout>
#include <QLabel>
#include <QLineEdit>
#include <QMenu>
#include <QPlainTextEdit>
#include <QToolButton>

namespace foreshard::ui {
namespace {

struct Kind {
    QString title;
    const char* word;
    const char* parameters;
    bool aggregates = true;
};

std::vector<Kind> kinds()
{
    return {{QObject::tr("Aggregate per key"), "", ""},
            {QObject::tr("Tumbling windows"), "window:tumbling", "size lateness idle"},
            {QObject::tr("Sliding windows"), "window:sliding", "size every lateness idle"},
            {QObject::tr("Session windows"), "window:session", "gap lateness idle"},
            {QObject::tr("Top keys"), "topk", "k"},
            {QObject::tr("Top keys per window"), "topk", "k size lateness idle"},
            {QObject::tr("Top records per key"), "topk", "k of", false},
            {QObject::tr("Count distinct values"), "distinct", "of", false},
            {QObject::tr("Drop duplicates"), "dedup", "within lateness", false},
            {QObject::tr("Custom: join, script or several"), "", ""}};
}

Kind kindOf(const QComboBox& choice)
{
    return kinds()[static_cast<std::size_t>(choice.currentIndex())];
}

QStringList listOf(const char* words)
{
    return QString::fromLatin1(words).split(u' ', Qt::SkipEmptyParts);
}

QString menuText(const QString& text)
{
    return plainText(text.toStdString(), 100).replace(u'&', QStringLiteral("&&"));
}

void append(QLineEdit& line, const char* between, const QString& more)
{
    const QString before = line.text().trimmed();
    line.setText(before.isEmpty() ? more : before + QLatin1String(between) + more);
    line.setFocus();
}

}  // namespace

JobForm::JobForm(const Theme& theme, const StreamPreview& preview, QWidget* parent)
    : QWidget(parent), examples_(examplesOf(preview)), column_(new QVBoxLayout(this))
{
    column_->setContentsMargins(0, 0, space::kUnit, 0);
    column_->setSpacing(space::kUnit);
    QStringList fields;
    QStringList keys;  // where a comma parts two fields
    for (const std::string& field : preview.fields) {
        fields << QString::fromStdString(field);
        keys << (fields.back().contains(u',') ? QString::fromStdString(csvField(field))
                                              : fields.back());
    }
    buildExpressions(theme);
    key_ = makeChoice(keys, keys.value(static_cast<qsizetype>(likelyKey(preview))));
    key_->setToolTip(tr("One field, or a comma-separated list"));
    addPart(JobPart::kKey, tr("Group by"), key_);
    time_ = makeChoice(fields, QString::fromStdString(preview.timeField));
    time_->lineEdit()->setPlaceholderText(tr("none; required for windows"));
    addPart(JobPart::kTime, tr("Event time"), time_);
    buildOperator(fields);
    aggregates_ = new QLineEdit(QStringLiteral("count"), this);
    aggregates_->setFont(theme.mono());
    connect(aggregates_, &QLineEdit::textChanged, this, &JobForm::changed);
    addPart(JobPart::kAggregates, tr("Aggregates"), aggregates_,
            makeExamples(&FieldExamples::aggregates,
                         [this](const QString& text) { append(*aggregates_, ",", text); }));
    column_->addStretch(1);
    followKind();
}

void JobForm::buildExpressions(const Theme& theme)
{
    lets_ = new QPlainTextEdit(this);
    lets_->setFont(theme.mono());
    lets_->setTabChangesFocus(true);
    lets_->setPlaceholderText(tr("NAME=EXPRESSION, one per line"));
    lets_->setFixedHeight(2 * QFontMetrics(theme.mono()).lineSpacing() + space::kAroundPanel
                          + space::kUnit);
    connect(lets_, &QPlainTextEdit::textChanged, this, &JobForm::changed);
    addPart(JobPart::kLets, tr("Computed fields"), lets_,
            makeExamples(&FieldExamples::lets,
                         [this](const QString& text) { lets_->appendPlainText(text); }));
    where_ = new QLineEdit(this);
    where_->setFont(theme.mono());
    where_->setPlaceholderText(tr("an SQL condition; empty: all rows"));
    connect(where_, &QLineEdit::textChanged, this, &JobForm::changed);
    addPart(JobPart::kWhere, tr("Filter"), where_,
            makeExamples(&FieldExamples::conditions,
                         [this](const QString& text) { append(*where_, " AND ", text); }));
}

void JobForm::buildOperator(const QStringList& fields)
{
    auto* all = new QWidget(this);
    parameterRows_ = new QFormLayout(all);
    parameterRows_->setContentsMargins(0, 0, 0, 0);
    parameterRows_->setVerticalSpacing(space::kUnit);
    parameterRows_->setHorizontalSpacing(space::kBetweenCards);
    kind_ = new QComboBox(all);
    kind_->setAccessibleName(tr("Operator"));
    for (const Kind& kind : kinds())
        kind_->addItem(kind.title);
    connect(kind_, &QComboBox::currentIndexChanged, this, &JobForm::followKind);
    parameterRows_->addRow(kind_);
    const auto add = [this](const char* name, const QString& title, QComboBox* choice) {
        choice->setAccessibleName(title);
        parameters_[QLatin1String(name)] = choice;
        parameterRows_->addRow(title, choice);
    };
    const QStringList spans = listOf("1s 10s 1m 10m 30m 1h 1d 7d 30d");
    add("k", tr("Top k"), makeChoice(listOf("3 10 100"), QStringLiteral("10")));
    add("of", tr("Field"), makeChoice(fields, fields.value(0)));
    add("size", tr("Window size"), makeChoice(spans, QStringLiteral("1h")));
    add("every", tr("Slide"), makeChoice(spans, QStringLiteral("10m")));
    add("gap", tr("Session gap"), makeChoice(spans, QStringLiteral("30m")));
    add("within", tr("Within"), makeChoice(spans, QStringLiteral("10m")));
    QComboBox* lateness = makeChoice(spans, {});
    lateness->setToolTip(tr("How long to wait for out-of-order records"));
    add("lateness", tr("Lateness"), lateness);
    QComboBox* idle = makeChoice(listOf("5s 1m 10m 1h"), {});
    idle->lineEdit()->setPlaceholderText(tr("never"));
    idle->setToolTip(
        tr("After this long without records, as at the end of a file, past windows close and go to "
           "the sinks. Records that arrive later for those windows are late."));
    add("idle", tr("Close when idle for"), idle);
    custom_ = new QPlainTextEdit(all);
    custom_->setAccessibleName(tr("Operators, one per line"));
    custom_->setPlaceholderText(QStringLiteral("join?within=60s\ntotals=aggregate"));
    custom_->setTabChangesFocus(true);
    custom_->setFixedHeight(3 * space::kRowHeight);
    connect(custom_, &QPlainTextEdit::textChanged, this, &JobForm::changed);
    parameterRows_->addRow(custom_);
    addPart(JobPart::kOperation, tr("Operator"), all);
}

void JobForm::addPart(JobPart part, const QString& title, QWidget* input, QWidget* examples)
{
    auto* box = new QWidget(this);
    auto* name = new QLabel(title, box);
    name->setBuddy(input);
    input->setAccessibleName(title);
    auto* head = new QHBoxLayout;
    head->setSpacing(space::kInCard);
    head->addWidget(name, 1);
    if (examples != nullptr) {
        examples->setAccessibleName(tr("Examples for %1").arg(title));
        head->addWidget(examples);
    }
    QLabel* fault = faults_[part] = new QLabel(box);
    fault->setAccessibleName(tr("Error in %1").arg(title));
    fault->setProperty("role", QStringLiteral("failed"));
    fault->setTextFormat(Qt::PlainText);
    fault->setWordWrap(true);
    fault->setMinimumWidth(1);  // a long word does not widen the form
    fault->hide();
    auto* rows = new QVBoxLayout(box);
    rows->setContentsMargins(0, 0, 0, 0);
    rows->setSpacing(space::kUnit);
    rows->addLayout(head);
    rows->addWidget(input);
    rows->addWidget(fault);
    column_->addWidget(box);
}

QWidget* JobForm::makeExamples(QStringList FieldExamples::*which,
                               const std::function<void(const QString&)>& take)
{
    auto* button = new QToolButton(this);
    button->setText(tr("Examples \u25BE"));
    auto* menu = new QMenu(button);
    for (const FieldExamples& field : examples_) {
        QMenu* ofField = menu->addMenu(menuText(field.field));
        for (const QString& text : field.*which)
            connect(ofField->addAction(menuText(text)), &QAction::triggered, this,
                    [take, text] { take(text); });
    }
    connect(button, &QToolButton::clicked, menu,
            [menu, button] { menu->popup(button->mapToGlobal(button->rect().bottomLeft())); });
    return button;
}

QComboBox* JobForm::makeChoice(const QStringList& offers, const QString& first)
{
    auto* choice = new QComboBox(this);
    choice->setEditable(true);
    choice->setCompleter(nullptr);
    choice->setInsertPolicy(QComboBox::NoInsert);
    choice->setSizeAdjustPolicy(QComboBox::AdjustToMinimumContentsLengthWithIcon);
    choice->addItems(offers);
    choice->setCurrentIndex(choice->findText(first));
    connect(choice, &QComboBox::currentTextChanged, this, &JobForm::changed);
    return choice;
}

void JobForm::followKind()
{
    const Kind kind = kindOf(*kind_);
    for (const auto& [name, choice] : parameters_)
        parameterRows_->setRowVisible(choice, listOf(kind.parameters).contains(name));
    parameterRows_->setRowVisible(custom_, isCustom());
    givenParameters_.clear();
    aggregates_->parentWidget()->setVisible(kind.aggregates);
    Q_EMIT changed();
}

JobWords JobForm::words() const
{
    const Kind kind = kindOf(*kind_);
    JobWords words;
    for (const QString& line : lets_->toPlainText().split(u'\n'))
        if (!line.trimmed().isEmpty()) words.lets.push_back(line.trimmed().toStdString());
    words.where = where_->text().trimmed().toStdString();
    words.key = key_->currentText().toStdString();
    words.time = time_->currentText().toStdString();
    if (kind.aggregates) words.aggregates = aggregates_->text().trimmed().toStdString();
    words.operation = operation().toStdString();
    return words;
}

bool JobForm::isCustom() const { return kind_->currentIndex() == kind_->count() - 1; }

QString JobForm::operation() const
{
    if (isCustom()) return custom_->toPlainText().trimmed();
    const Kind kind = kindOf(*kind_);
    QStringList all = givenParameters_;
    for (const QString& name : listOf(kind.parameters)) {
        const QString value = parameters_.at(name)->currentText().trimmed();
        const auto given = std::find_if(all.begin(), all.end(), [&name](const QString& one) {
            return one.startsWith(name + u'=');
        });
        (given == all.end() ? all.emplace_back() : *given) =
            value.isEmpty() ? QString() : name + u'=' + value;
    }
    all.removeAll(QString());
    return QLatin1String(kind.word) + (all.isEmpty() ? QString() : u'?' + all.join(u'&'));
}

void JobForm::setOperation(const QString& text)
{
    const QStringList given = text.section(u'?', 1).split(u'&', Qt::SkipEmptyParts);
    std::map<QString, QString> values;
    for (const QString& one : given)
        values[one.section(u'=', 0, 0)] = one.section(u'=', 1);
    const std::vector<Kind> all = kinds();
    const auto found = std::find_if(all.begin(), all.end() - 1, [&](const Kind& kind) {
        const auto agrees = [&](const QString& name) {
            return listOf(kind.parameters).contains(name) == values.contains(name);
        };
        return text.section(u'?', 0, 0) == QLatin1String(kind.word) && !text.contains(u'\n')
               && agrees(QStringLiteral("size")) && agrees(QStringLiteral("of"));
    });
    kind_->setCurrentIndex(static_cast<int>(found - all.begin()));
    if (isCustom()) custom_->setPlainText(text);
    for (const QString& name : listOf(found->parameters))
        parameters_.at(name)->setCurrentText(values[name]);
    givenParameters_ = given;
}

void JobForm::setWords(const JobWords& words)
{
    lets_->clear();
    for (const std::string& let : words.lets)
        lets_->appendPlainText(QString::fromStdString(let));
    where_->setText(QString::fromStdString(words.where));
    key_->setCurrentText(QString::fromStdString(words.key));
    time_->setCurrentText(QString::fromStdString(words.time));
    aggregates_->setText(QString::fromStdString(words.aggregates));
    setOperation(QString::fromStdString(words.operation));
}

QWidget* JobForm::showFault(const std::optional<JobFault>& fault)
{
    for (const auto& [part, label] : faults_) {
        const bool here = fault && fault->part == part;
        label->setText(here ? jobMessage(fault->message) : QString());
        label->setVisible(here);
    }
    return fault ? faults_.at(fault->part) : nullptr;
}

void JobForm::setParameter(const char* name, const QString& value)
{
    parameters_.at(QLatin1String(name))->setCurrentText(value);
}

}  // namespace foreshard::ui
