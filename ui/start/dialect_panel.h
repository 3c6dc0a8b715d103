#pragma once
// How a file is written, as it was guessed, to be changed. It does not know what is right.
#include "ui/bridge/stream_preview.h"
#include "ui/theme/theme.h"

#include <QWidget>

class QComboBox;
class QHBoxLayout;
class QLabel;

namespace foreshard::ui {

class DialectPanel final : public QWidget {
    Q_OBJECT

public:
    DialectPanel(const Theme& theme, const StreamPreview& preview, QWidget* parent);

    FileForm form() const;
    // For a source whose address decides the format.
    void lockFormat();
    // Empty: there is none.
    void showFault(const QString& fault);

Q_SIGNALS:
    void changed();

private:
    struct Choice {
        std::string option;
        QStringList formats;       // that have it; empty: all
        QComboBox* box = nullptr;  // its first item is what holds without the option
        QString initial = {};
    };
    QComboBox* add(const char* option, const QString& title, const char* offers,
                   const char* formats = "", int stretch = 2);
    void followFormat();

    std::vector<std::string> given_;  // may have options that no box shows
    QHBoxLayout* row_;
    std::vector<Choice> choices_;
    QComboBox* format_ = nullptr;
    QLabel* fault_ = nullptr;
};

}  // namespace foreshard::ui
