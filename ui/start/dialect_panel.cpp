#include "ui/start/dialect_panel.h"

#include <QBoxLayout>
#include <QComboBox>
#include <QLabel>
#include <QLineEdit>

namespace foreshard::ui {

DialectPanel::DialectPanel(const Theme& theme, const StreamPreview& preview, QWidget* parent)
    : QWidget(parent), given_(preview.dialect), row_(new QHBoxLayout)
{
    auto* column = new QVBoxLayout(this);
    column->setContentsMargins(0, 0, 0, 0);
    column->addLayout(row_);
    format_ = add("source", tr("Format"), "csv\njsonl\njson\nlines");
    format_->setEditable(false);
    format_->setCurrentText(QString::fromStdString(preview.source).section(u':', 0, 0));
    add("delimiter", tr("Delimiter"), ",\n;\ntab\n|\nspace", "csv");
    add("quote", tr("Quote"), "\"\n'\nnone", "csv");
    add("escape", tr("Escape"), "\n\\", "csv");
    QComboBox* const header = add("no-header", tr("First line"), "", "csv");
    header->setEditable(false);
    header->setItemText(0, tr("header"));
    header->addItem(tr("data"));
    add("pattern", tr("Pattern"), "", "lines", 7)
        ->setCurrentText(QString::fromStdString(preview.pattern));
    add("record-start", tr("Record start"), "\n^\\S\n^\\d{4}-", "lines", 3);
    add("comment", tr("Comment"), "\n#\n//");
    add("encoding", tr("Encoding"), "UTF-8\nwindows-1252\nlatin1\nSHIFT_JIS", "", 3);
    add("null", tr("Null values"), "\nNULL\nN/A\n\\N");
    add("decimal", tr("Decimal"), ".\n,", "csv lines");
    add("thousands", tr("Thousands"), "\n,\n.\n'\nspace", "csv lines");
    add("time-format", tr("Time format"),
        "auto\n%d.%m.%Y %T\n%m/%d/%Y %T\n%d/%m/%Y %T\ns\nms\nus\nns", "", 3);
    add("time-zone", tr("Time zone"), "UTC\nEurope/Berlin\nAmerica/New_York\n+05:30", "", 3);
    for (Choice& choice : choices_) {
        for (const std::string& word : preview.dialect) {
            if (!word.starts_with(choice.option + '=')) continue;
            choice.box->setCurrentText(choice.box == header
                                           ? header->itemText(1)
                                           : QString::fromStdString(word).section(u'=', 1));
        }
        choice.initial = choice.box->currentText();
        if (choice.box->isEditable()) choice.box->lineEdit()->setCursorPosition(0);
        connect(choice.box, &QComboBox::currentTextChanged, this, &DialectPanel::followFormat);
    }
    fault_ = new QLabel(this);
    fault_->setTextFormat(Qt::PlainText);
    fault_->setWordWrap(true);
    fault_->setStyleSheet(QStringLiteral("color: %1").arg(theme.tokens().failed.name()));
    column->addWidget(fault_);
    showFault({});
    followFormat();
}

QComboBox* DialectPanel::add(const char* option, const QString& title, const char* offers,
                             const char* formats, int stretch)
{
    auto* cell = new QWidget(this);
    auto* label = new QLabel(title, cell);
    label->setProperty("role", QStringLiteral("soft"));
    auto* box = new QComboBox(cell);
    box->setEditable(true);
    box->setCompleter(nullptr);
    box->setInsertPolicy(QComboBox::NoInsert);
    box->addItems(QString::fromLatin1(offers).split(u'\n'));
    box->setAccessibleName(title);
    box->setToolTip(QStringLiteral("--") + QLatin1String(option));
    box->setSizePolicy(QSizePolicy::Ignored, QSizePolicy::Fixed);
    auto* column = new QVBoxLayout(cell);
    column->setContentsMargins(0, 0, 0, 0);
    column->setSpacing(space::kUnit);
    column->addWidget(label);
    column->addWidget(box);
    row_->addWidget(cell, stretch);
    choices_.push_back({option, QString::fromLatin1(formats).split(u' ', Qt::SkipEmptyParts), box});
    return box;
}

void DialectPanel::followFormat()
{
    for (const Choice& choice : choices_)
        choice.box->parentWidget()->setVisible(choice.formats.isEmpty()
                                               || choice.formats.contains(format_->currentText()));
    Q_EMIT changed();
}

FileForm DialectPanel::form() const
{
    FileForm form{format_->currentText().toStdString(), {}, given_};
    for (const auto& [option, formats, box, initial] : choices_) {
        const QString text = box->currentText();
        if (option != "pattern" && text == initial && !box->parentWidget()->isHidden()) continue;
        std::erase_if(form.dialect, [start = option + '='](const std::string& word) {
            return word.starts_with(start);
        });
        if (box == format_ || box->parentWidget()->isHidden() || text.isEmpty()
            || text == box->itemText(0))
            continue;
        if (option == "pattern")
            form.pattern = text.toStdString();
        else
            form.dialect.push_back(option + '='
                                   + (box->isEditable() ? text.toStdString() : "true"));
    }
    return form;
}

void DialectPanel::lockFormat() { format_->setEnabled(false); }

void DialectPanel::showFault(const QString& fault)
{
    fault_->setText(fault);
    fault_->setVisible(!fault.isEmpty());
}

}  // namespace foreshard::ui
