#pragma once
// The handbook inside the program: its chapters, found by any word in them.
#include "ui/theme/theme.h"

#include <QDialog>
#include <QString>

#include <vector>

class QListWidget;
class QTextBrowser;
class QUrl;

namespace foreshard::ui {

struct Chapter {
    QString title;
    QString markdown;   // with its title
    QString file = {};  // of an operator's page, as links name it: "tumbling"
};
// Cut at the headings of the first level.
std::vector<Chapter> chaptersOf(const QString& markdown);

class Handbook final : public QDialog {
    Q_OBJECT

public:
    explicit Handbook(const Theme& theme, QWidget* parent = nullptr);

    // The chapter of a page by its title; the first one when there is none.
    bool openChapter(const QString& title);
    const std::vector<Chapter>& chapters() const { return chapters_; }

private:
    void filter(const QString& words);
    void showChosen();
    void follow(const QUrl& link);

    const Theme& theme_;
    std::vector<Chapter> chapters_;
    QString words_;
    QListWidget* list_ = nullptr;
    QTextBrowser* text_ = nullptr;
};

}  // namespace foreshard::ui
