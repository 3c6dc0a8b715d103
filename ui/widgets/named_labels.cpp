#include "ui/widgets/named_labels.h"

#include <QAccessibleWidget>
#include <QLabel>
#include <QTextDocumentFragment>

namespace foreshard::ui {
namespace {

class NamedLabelAccessible final : public QAccessibleWidget {
public:
    explicit NamedLabelAccessible(QLabel& label)
        : QAccessibleWidget(&label, QAccessible::StaticText), label_(label)
    {
    }

    QString text(QAccessible::Text text) const override
    {
        if (text == QAccessible::Description && Qt::mightBeRichText(label_.toolTip()))
            return QTextDocumentFragment::fromHtml(label_.toolTip()).toPlainText();
        if (text != QAccessible::Name) return QAccessibleWidget::text(text);
        const QString name = label_.accessibleName();
        if (name.isEmpty()) return label_.text();
        if (label_.text().isEmpty()) return name;
        return name + QStringLiteral(": ") + label_.text();
    }

private:
    QLabel& label_;
};

// It is asked once, and that may be before the label has its name.
QAccessibleInterface* makeInterface(const QString&, QObject* object)
{
    auto* label = qobject_cast<QLabel*>(object);
    if (label == nullptr || label->buddy() != nullptr) return nullptr;
    const bool figure = label->textFormat() == Qt::PlainText || !label->accessibleName().isEmpty();
    return figure ? new NamedLabelAccessible(*label) : nullptr;
}

}  // namespace

void installNamedLabels() { QAccessible::installFactory(makeInterface); }

}  // namespace foreshard::ui
