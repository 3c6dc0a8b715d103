#include "ui/workbench/catalog_panel.h"

#include "ui/start/form_parts.h"
#include "ui/start/job_texts.h"
#include "ui/theme/formatting.h"
#include "ui/workbench/catalog_dialog.h"
#include "ui/workbench/slow_work.h"

#include <QBoxLayout>
#include <QMenu>
#include <QShortcut>
#include <QTextDocument>
#include <QTreeWidget>

namespace foreshard::ui {
namespace {

// An item has the entry that it is or belongs to, and its own name within that.
constexpr int kEntryRole = Qt::UserRole;
constexpr int kItemNameRole = Qt::UserRole + 1;

CatalogEntry entryOfItem(const QTreeWidgetItem* item)
{
    if (item == nullptr || item->isDisabled()) return {};
    return (item->parent() != nullptr ? item->parent() : item)
        ->data(0, kEntryRole)
        .value<CatalogEntry>();
}

QString nameOfItem(const QTreeWidgetItem* item) { return item->data(0, kItemNameRole).toString(); }

QTreeWidgetItem* makeCatalogItem(const std::string& text)
{
    auto* item = new QTreeWidgetItem({plainText(text)});
    item->setToolTip(0, Qt::convertFromPlainText(item->text(0)));
    return item;
}

// `instead` is shown if there are no names.
void replaceChildren(QTreeWidgetItem& parent, const QStringList& names, const QString& instead = {})
{
    qDeleteAll(parent.takeChildren());
    QList<QTreeWidgetItem*> children;
    for (const QString& name : names) {
        children << makeCatalogItem(name.toStdString());
        children.back()->setData(0, kItemNameRole, name);
    }
    parent.addChildren(children);
    if (names.isEmpty() && !instead.isEmpty())
        (new QTreeWidgetItem(&parent, {instead}))->setDisabled(true);
}

QString roleActionText(TableRole role)
{
    switch (role) {
        case TableRole::kSource:
            return QObject::tr("Write a source table");
        case TableRole::kLookup:
            return QObject::tr("Write a lookup table");
        case TableRole::kSink:
            return QObject::tr("Write a sink table");
    }
    return {};
}

}  // namespace

CatalogPanel::CatalogPanel(std::shared_ptr<const SqlService> sql, QWidget* parent)
    : QWidget(parent), sql_(std::move(sql))
{
    auto* column = new QVBoxLayout(this);
    auto* buttons = new QHBoxLayout;
    column->addLayout(buttons);
    for (const bool server : {false, true}) {
        QPushButton* add =
            makeFormButton(server ? tr("Add server\u2026") : tr("Add file\u2026"), this);
        connect(add, &QPushButton::clicked, this, [this, server] { askForEntry(server); });
        buttons->addWidget(add);
    }
    column->addWidget(filter_ = makeField(tr("Search the catalog"), this));
    filter_->setPlaceholderText(filter_->accessibleName());
    connect(filter_, &QLineEdit::textChanged, this, &CatalogPanel::applyFilter);
    column->addWidget(tree_ = new QTreeWidget(this), 1);
    tree_->setAccessibleName(tr("Catalog"));
    tree_->setHeaderHidden(true);
    tree_->setIndentation(14);
    tree_->setUniformRowHeights(true);
    tree_->setStyleSheet(QStringLiteral("QTreeView::item { padding: 3px 2px; }"));
    tree_->setContextMenuPolicy(Qt::CustomContextMenu);
    connect(tree_, &QTreeWidget::itemExpanded, this, &CatalogPanel::listItems);
    connect(tree_, &QTreeWidget::itemDoubleClicked, this, &CatalogPanel::activate);
    connect(tree_, &QWidget::customContextMenuRequested, this, &CatalogPanel::openMenu);
    new QShortcut(
        Qt::Key_Return, tree_, this, [this] { activate(tree_->currentItem()); },
        Qt::WidgetShortcut);
    ofEditor_ = new QTreeWidgetItem(tree_, {tr("In the editor")});
    ofJob_ = new QTreeWidgetItem(tree_, {tr("In the running job")});
    for (QTreeWidgetItem* group : {ofEditor_, ofJob_}) {
        group->setExpanded(true);
        group->setHidden(true);
    }
    column->addWidget(note_ = makeNote(tr("State of the catalog"), this));
    column->addStretch(0);
    filter_->hide();
    tree_->hide();
    const Result<std::vector<CatalogEntry>> entries = sql_->entries();
    report(entries.ok() ? Status() : entries.error());
    for (std::size_t i = 0; entries.ok() && i < entries->size(); ++i)
        addEntry(entries->at(i));
}

void CatalogPanel::report(const Status& status)
{
    if (!status.ok()) return showNote(*note_, jobMessage(status.error()), true);
    showNote(*note_, tree_->isHidden()
                         ? tr("Files, topics and tables appear here.")
                         : tr("Double-click a file, topic or table to write its CREATE TABLE."));
}

void CatalogPanel::showList()
{
    if (!tree_->isHidden()) return;
    filter_->show();
    tree_->show();
    report({});
}

void CatalogPanel::showViews(const QStringList& names, bool ofJob)
{
    QTreeWidgetItem& group = ofJob ? *ofJob_ : *ofEditor_;
    if (group.data(0, kItemNameRole).toStringList() == names) return;
    group.setData(0, kItemNameRole, names);
    replaceChildren(group, names);
    group.setHidden(names.isEmpty());
    if (!names.isEmpty()) showList();
    applyFilter();
}

void CatalogPanel::askForEntry(bool server)
{
    auto* dialog = new CatalogDialog(sql_, server, this);
    connect(dialog, &CatalogDialog::added, this, [this](const CatalogEntry& entry) {
        filter_->clear();
        delete itemOfAddress(entry.address);
        tree_->setCurrentItem(addEntry(entry));
        tree_->currentItem()->setExpanded(true);
        tree_->setFocus();
        Q_EMIT entryAdded();
    });
    dialog->open();
}

QTreeWidgetItem* CatalogPanel::addEntry(const CatalogEntry& entry)
{
    QTreeWidgetItem* item = makeCatalogItem(entry.title);
    item->setData(0, kEntryRole, QVariant::fromValue(entry));
    if (entry.address.starts_with('/'))
        item->setToolTip(0, Qt::convertFromPlainText(plainText(entry.address)));
    if (entry.hasItems) item->setChildIndicatorPolicy(QTreeWidgetItem::ShowIndicator);
    tree_->insertTopLevelItem(tree_->indexOfTopLevelItem(ofEditor_), item);
    showList();
    return item;
}

QTreeWidgetItem* CatalogPanel::itemOfAddress(const std::string& address) const
{
    for (int i = 0; i < tree_->topLevelItemCount(); ++i)
        if (entryOfItem(tree_->topLevelItem(i)).address == address) return tree_->topLevelItem(i);
    return nullptr;
}

void CatalogPanel::listItems(QTreeWidgetItem* parent)
{
    if (!entryOfItem(parent).hasItems || parent->parent() != nullptr) return;
    const std::string address = entryOfItem(parent).address;
    replaceChildren(*parent, {}, tr("Listing\u2026"));
    slowWork<std::vector<std::string>>(
        this, [sql = sql_, address] { return sql->items(address); },
        [this, address](const Result<std::vector<std::string>>& items) {
            QTreeWidgetItem* item = itemOfAddress(address);
            if (item == nullptr) return;
            QStringList names;
            for (std::size_t i = 0; items.ok() && i < items->size(); ++i)
                names << QString::fromStdString(items->at(i));
            replaceChildren(*item, names,
                            items.ok() ? tr("Nothing to read") : tr("Listing failed"));
            report(items.ok() ? Status() : items.error());
            applyFilter();
        });
}

void CatalogPanel::activate(QTreeWidgetItem* item)
{
    if (item == nullptr) return;
    const CatalogEntry entry = entryOfItem(item);
    if (item->parent() == ofEditor_ || item->parent() == ofJob_)
        Q_EMIT viewWanted(nameOfItem(item), item->parent() == ofJob_);
    else if (!entry.roles.empty() && (item->parent() != nullptr || !entry.hasItems))
        Q_EMIT tableWanted({entry.address, nameOfItem(item).toStdString(), entry.roles.front()});
}

void CatalogPanel::openMenu(const QPoint& at)
{
    const QTreeWidgetItem* item = tree_->itemAt(at);
    const CatalogEntry entry = entryOfItem(item);
    if (item == nullptr || entry.address.empty()) return;
    auto* menu = new QMenu(this);
    menu->setAttribute(Qt::WA_DeleteOnClose);
    const bool isServer = item->parent() == nullptr && !entry.address.starts_with('/');
    const std::string name = isServer ? "results" : nameOfItem(item).toStdString();
    for (const TableRole role : entry.roles)
        if (!isServer || role == TableRole::kSink)
            menu->addAction(roleActionText(role), this, [this, entry, name, role] {
                Q_EMIT tableWanted({entry.address, name, role});
            });
    if (entry.hasItems)
        menu->addAction(tr("Refresh the list"), this,
                        [this, entry] { listItems(itemOfAddress(entry.address)); });
    if (item->parent() == nullptr)
        menu->addAction(tr("Remove from the catalog"), this, [this, entry] {
            const Status forgotten = sql_->forget(entry.address);
            if (forgotten.ok()) delete itemOfAddress(entry.address);
            report(forgotten);
        });
    menu->popup(tree_->viewport()->mapToGlobal(at));
}

void CatalogPanel::applyFilter()
{
    for (QTreeWidgetItemIterator all(tree_); *all != nullptr; ++all) {
        QTreeWidgetItem* item = *all;
        if (item->parent() != nullptr
            || (item != ofEditor_ && item != ofJob_ && !entryOfItem(item).hasItems))
            item->setHidden(!item->text(0).contains(filter_->text(), Qt::CaseInsensitive));
    }
}

}  // namespace foreshard::ui
