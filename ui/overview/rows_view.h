#pragma once
// The Rows tab accounts for the input of each source and stage. The chosen number is explained,
// with its rows and its remedy.
#include "ui/bridge/engine_bridge.h"
#include "ui/overview/account_texts.h"
#include "ui/theme/theme.h"

#include <QWidget>

class QLabel;
class QPushButton;
class QTableView;

namespace foreshard::ui {

class TextRowsModel;

class RowsView final : public QWidget {
    Q_OBJECT

public:
    RowsView(EngineBridge& bridge, const Theme& theme, QWidget* parent = nullptr);

    // Chooses the highest count of missing rows in the line with this title, or if that is empty in
    // all lines.
    void choose(const QString& title, std::optional<AccountPart> part = {});

protected:
    void showEvent(QShowEvent* event) override;

private:
    QWidget* buildNote(const Theme& theme);
    void refresh();
    AccountNote explain();
    void listRows();
    void showFindings(InquiryKind kind, const Findings& found);

    EngineBridge& bridge_;
    std::vector<AccountLine> lines_;
    TextRowsModel* counts_;
    QTableView* account_;
    TextRowsModel* rows_;
    QTableView* list_;
    QLabel* title_ = nullptr;
    QLabel* meaning_ = nullptr;
    QLabel* listed_ = nullptr;
    QPushButton* edit_ = nullptr;
    QPushButton* again_ = nullptr;
    std::int64_t lateByMs_ = 0;
    bool isListing_ = false;
    bool isOutdated_ = false;  // another number was chosen meanwhile
};

}  // namespace foreshard::ui
