#pragma once
// What the console begins with when nothing was named: the demo, an engine, a data directory, or
// one of those that were seen before.
#include "ui/bridge/saved_clusters.h"
#include "ui/bridge/stream_preview.h"
#include "ui/theme/theme.h"

#include <QDialog>

#include <optional>

class QComboBox;
class QLabel;
class QLineEdit;
class QListWidget;
class QPushButton;

namespace foreshard::ui {

class StartPage final : public QDialog {
    Q_OBJECT

public:
    explicit StartPage(const Theme& theme, StreamPreviewer preview = {}, QWidget* parent = nullptr);

    // After accept(): what is to be shown.
    const std::optional<SavedCluster>& chosen() const { return chosen_; }
    // Why what was chosen before could not be shown.
    void showProblem(const QString& problem);

private:
    void buildWays(QLayout* column);
    void buildRecent(QLayout* column);
    void buildForm(QLayout* column);
    void fillRecent();
    // To be changed before it is used.
    void edit(const SavedCluster& cluster);
    void choose(const SavedCluster& cluster);
    void connectFromForm();
    void openDirectory();
    void openStream();
    void previewFile(const QString& path);

    const Theme& theme_;
    StreamPreviewer preview_;
    std::optional<SavedCluster> chosen_;
    std::vector<SavedCluster> recent_;
    QLabel* problem_ = nullptr;
    QListWidget* list_ = nullptr;
    QLineEdit* where_ = nullptr;
    QLineEdit* name_ = nullptr;
    QComboBox* mode_ = nullptr;
    QComboBox* colour_ = nullptr;
    QPushButton* connect_ = nullptr;
};

}  // namespace foreshard::ui
