#include "ui/start/job_form.h"

#include "engine/model/plain_text.h"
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
            {QObject::tr("Tumbling windows"), "window:tumbling", "size lateness"},
            {QObject::tr("Sliding windows"), "window:sliding", "size every lateness"},
            {QObject::tr("Session windows"), "window:session", "gap lateness"},
            {QObject::tr("Top keys"), "topk", "k"},
            {QObject::tr("Top keys per window"), "topk", "k size lateness"},
            {QObject::tr("Top records per key"), "topk", "k of", false},
            {QObject::tr("Count distinct values"), "distinct", "of", false},
            {QObject::tr("Drop duplicates"), "dedup", "within lateness", false}};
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
    column_->setSpacing(space::kInCard);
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
    addPart(JobPart::kKey, tr("Group by"), "--key", key_);
    time_ = makeChoice(fields, QString::fromStdString(preview.timeField));
    time_->lineEdit()->setPlaceholderText(tr("none; required for windows"));
    addPart(JobPart::kTime, tr("Event time"), "--time", time_);
    buildOperator(fields);
    aggregates_ = new QLineEdit(QStringLiteral("count"), this);
    aggregates_->setFont(theme.mono());
    connect(aggregates_, &QLineEdit::textChanged, this, &JobForm::changed);
    addPart(JobPart::kAggregates, tr("Aggregates"), "--agg", aggregates_,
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
    lets_->setFixedHeight(3 * QFontMetrics(theme.mono()).lineSpacing() + space::kAroundPanel
                          + space::kUnit);
    connect(lets_, &QPlainTextEdit::textChanged, this, &JobForm::changed);
    addPart(JobPart::kLets, tr("Computed fields"), "--let", lets_,
            makeExamples(&FieldExamples::lets,
                         [this](const QString& text) { lets_->appendPlainText(text); }));
    where_ = new QLineEdit(this);
    where_->setFont(theme.mono());
    where_->setPlaceholderText(tr("an SQL condition; empty: all rows"));
    connect(where_, &QLineEdit::textChanged, this, &JobForm::changed);
    addPart(JobPart::kWhere, tr("Filter"), "--where", where_,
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
    lateness->lineEdit()->setPlaceholderText(tr("how long to wait for out-of-order records"));
    add("lateness", tr("Lateness"), lateness);
    addPart(JobPart::kOperation, tr("Operator"), "--operator", all);
}

void JobForm::addPart(JobPart part, const QString& title, const char* flag, QWidget* input,
                      QWidget* examples)
{
    auto* box = new QWidget(this);
    auto* name = new QLabel(title, box);
    name->setBuddy(input);
    input->setAccessibleName(title);
    auto* flagName = new QLabel(QLatin1String(flag), box);
    flagName->setProperty("role", QStringLiteral("soft"));
    auto* head = new QHBoxLayout;
    head->setSpacing(space::kInCard);
    head->addWidget(name);
    head->addWidget(flagName, 1);
    if (examples != nullptr) {
        examples->setAccessibleName(tr("Examples for %1").arg(QLatin1String(flag)));
        head->addWidget(examples);
    }
    QLabel* fault = faults_[part] = new QLabel(box);
    fault->setAccessibleName(tr("Error in %1").arg(QLatin1String(flag)));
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
    QStringList given;
    for (const QString& name : listOf(kind.parameters)) {
        const QString value = parameters_.at(name)->currentText().trimmed();
        if (!value.isEmpty()) given << name + u'=' + value;
    }
    words.operation = kind.word;
    if (!given.isEmpty()) words.operation += '?' + given.join(u'&').toStdString();
    return words;
}

QWidget* JobForm::showFault(const std::optional<JobFault>& fault)
{
    for (const auto& [part, label] : faults_) {
        const bool here = fault && fault->part == part;
        label->setText(here ? engineText(fault->message, 1000) : QString());
        label->setVisible(here);
    }
    return fault ? faults_.at(fault->part) : nullptr;
}

void JobForm::setLateness(const QString& span)
{
    parameters_.at(QStringLiteral("lateness"))->setCurrentText(span);
}

}  // namespace foreshard::ui
