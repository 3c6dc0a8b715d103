#include "ui/widgets/change_dialog.h"

#include <QMessageBox>
#include <QPointer>
#include <QPushButton>
#include <QStyle>

#include <utility>

namespace foreshard::ui {
namespace {

QMessageBox* makeChangeBox(QWidget* parent, const Change& change, QStringList paragraphs)
{
    auto* box = new QMessageBox(parent);
    box->setObjectName(QStringLiteral("changeDialog"));
    box->setAttribute(Qt::WA_DeleteOnClose);
    box->setWindowTitle(change.title);
    box->setTextFormat(Qt::PlainText);
    paragraphs.removeAll(QString());
    box->setText(paragraphs.join(QStringLiteral("\n\n")));
    return box;
}

void askInDialog(QWidget* parent, const Change& change, std::function<void()> apply)
{
    auto* box = makeChangeBox(parent, change, {change.title + u'?', change.warning, change.cost});
    QPushButton* agree = box->addButton(change.verb, QMessageBox::AcceptRole);
    box->setDefaultButton(box->addButton(QObject::tr("Cancel"), QMessageBox::RejectRole));
    if (!change.warning.isEmpty()) {
        box->setIcon(QMessageBox::Warning);
        agree->setProperty("role", QStringLiteral("danger"));
        agree->style()->polish(agree);
    }
    QObject::connect(agree, &QPushButton::clicked, parent, std::move(apply));
    box->open();
}

}  // namespace

void confirmChange(QWidget* parent, Access access, const Change& change,
                   std::function<void()> apply)
{
    if (!access.ask) {
        access.ask = [parent](const DescribeChange& describe, std::function<void()> agreed) {
            askInDialog(parent, describe(), std::move(agreed));
        };
    }
    const auto describe = [change] { return change; };
    const auto applyIfAlive = [alive = QPointer(parent), apply = std::move(apply)] {
        if (!alive.isNull()) apply();
    };
    const GateVerdict verdict = judgeChange(access, change);
    if (verdict == GateVerdict::kApply) return applyIfAlive();
    if (verdict == GateVerdict::kAsk) return access.ask(describe, applyIfAlive);
    const QString refusal =
        QObject::tr("Not applied: the console is read-only. Reopen it with changes allowed.");
    makeChangeBox(parent, change, {change.title, refusal})->open();
}

}  // namespace foreshard::ui
