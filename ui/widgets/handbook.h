#pragma once
// The handbook inside the program: its chapters, found by any word in them.
#include "ui/theme/theme.h"
#include "ui/widgets/handbook_pages.h"

#include <QDialog>
#include <QString>

#include <vector>

class QLineEdit;
class QListWidget;
class QTextBrowser;

namespace foreshard::ui {

class Handbook final : public QDialog {
    Q_OBJECT

public:
    explicit Handbook(const Theme& theme, QWidget* parent = nullptr);

    // The chapter of a page by its title; the first one when there is none.
    bool openChapter(const QString& title);
    // `file` is a path in the source tree.
    void openPage(const QString& file);
    void openSqlReference() { openPage(QStringLiteral("docs/reference/sql/queries.md")); }
    const std::vector<Chapter>& chapters() const { return chapters_; }

private:
    void filter(const QString& words);
    void select(std::size_t chapter);
    void showChosen();
    void follow(const QUrl& link);

    const Theme& theme_;
    std::vector<Chapter> chapters_;
    QString words_;
    std::size_t shown_ = 0;
    QLineEdit* search_ = nullptr;
    QListWidget* list_ = nullptr;
    QTextBrowser* text_ = nullptr;
};

}  // namespace foreshard::ui
