#include "ui/workbench/connector_list.h"

#include "engine/common/model/data_directory.h"
#include "ui/bridge/work_aside.h"
#include "ui/start/job_texts.h"

#include <QBoxLayout>

namespace foreshard::ui {
namespace {

// A row is created after the fields below it, which would make it the window's last tab stop.
void orderTabStops(const QLayout& layout, QWidget*& previous)
{
    for (int i = 0; i < layout.count(); ++i) {
        QWidget* widget = layout.itemAt(i)->widget();
        const QLayout* inner = widget != nullptr ? widget->layout() : layout.itemAt(i)->layout();
        if (widget != nullptr && (widget->focusPolicy() & Qt::TabFocus) != 0) {
            if (previous != nullptr) QWidget::setTabOrder(previous, widget);
            previous = widget;
        } else if (inner != nullptr) {
            orderTabStops(*inner, previous);
        }
    }
}

}  // namespace

ConnectorList::ConnectorList(ConnectorRole role, Test test, QWidget* parent)
    : QWidget(parent), role_(role), test_(std::move(test))
{
    (new QVBoxLayout(this))->setContentsMargins(0, 0, 0, 0);
}

void ConnectorList::setUris(const std::vector<std::string>& uris)
{
    for (ConnectorRow* row : findChildren<ConnectorRow*>()) {
        row->setParent(nullptr);
        delete row;
    }
    for (const std::string& uri : uris)
        addRow(uri);
    if (uris.empty()) addRow({});
}

std::vector<std::string> ConnectorList::uris() const
{
    std::vector<std::string> all;
    for (const auto* row : findChildren<ConnectorRow*>())
        if (!row->uri().empty()) all.push_back(row->uri());
    return all;
}

void ConnectorList::addRow(const std::string& uri)
{
    const bool first = layout()->count() == 0;
    auto* row = new ConnectorRow(role_, QString::fromStdString(uri), first, this);
    layout()->addWidget(row);
    QWidget* previous = nullptr;
    orderTabStops(*parentWidget()->layout(), previous);
    connect(row, &ConnectorRow::testRequested, this, [this, row] { test(*row); });
    connect(row, &ConnectorRow::changed, this, &ConnectorList::changed);
    connect(row, &ConnectorRow::addOrRemoveRequested, this, [this, row, first] {
        Q_EMIT changed();
        if (!first) return row->deleteLater();
        if (layout()->count() < static_cast<int>(kSinksMax)) addRow({});
        if (role_ != ConnectorRole::kSource) return;
        char16_t letter = u'a';
        for (auto* one : findChildren<ConnectorRow*>())
            one->requireName(QChar(letter++));
    });
}

void ConnectorList::test(ConnectorRow& row)
{
    if (row.uri().empty()) return row.showOutcome(tr("Enter the source first."), true);
    row.showOutcome(tr("Testing\u2026"));
    workAside(&row, test_(row.uri()), [this, &row, uri = row.uri()](const Result<bool>& tested) {
        if (row.uri() != uri) return;
        if (!tested.ok()) return row.showOutcome(jobMessage(tested.error()), true);
        row.showOutcome(role_ == ConnectorRole::kSource
                            ? tr("\u2713 The source is readable.")
                            : tr("\u2713 The sink is reachable. Nothing was written."));
    });
}

}  // namespace foreshard::ui
