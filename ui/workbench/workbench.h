#pragma once
// The page on which a job is written, tried, saved and started or deployed.
#include "ui/theme/theme.h"
#include "ui/workbench/unsaved_work.h"
#include "ui/workbench/workbench_host.h"

#include <QTimer>
#include <QWidget>

#include <map>

class QCheckBox;
class QComboBox;
class QLabel;
class QLineEdit;
class QPushButton;

namespace foreshard::ui {

class CatalogPanel;
class EditorPanel;
class FlagPanel;
class OutputPanel;
class SettingsPanel;

class Workbench final : public QWidget {
    Q_OBJECT

public:
    // `theme` and `jobs` outlive the workbench.
    Workbench(const Theme& theme, JobService& jobs, WorkbenchHost host, QWidget* parent);
    ~Workbench() override;

    // An empty draft is a new job. `origin`: the job, directory or cluster that the draft is of.
    // False: the user has chosen to keep unsaved changes instead.
    bool edit(const JobDraft& draft, const std::optional<SavedCluster>& origin = {});
    void showLine(int line);  // of the job's SQL
    friend UnsavedWork unsavedWorkOf(const Workbench& bench);
    friend void restoreWork(Workbench& bench, const UnsavedWork& work);
    // Asks, and blocks, if the job or an ad hoc query would be lost. Call it before closing.
    bool confirmDiscard();
    bool isModified() const { return typedDraft() != opened_.stored; }
    JobDraft draft() const;

Q_SIGNALS:
    void saved(const foreshard::ui::SavedCluster& job, bool started);
    void deployed(const foreshard::ui::SavedCluster& cluster);

private:
    struct Header {
        QLineEdit* name = nullptr;
        QComboBox* place = nullptr;
        QPushButton* save = nullptr;
        QPushButton* primary = nullptr;
        QLabel* outdated = nullptr;
        QLabel* verdict = nullptr;
        QCheckBox* reprocess = nullptr;
    };
    struct Opened {
        JobDraft job = {};
        std::optional<SavedCluster> origin = {};
        QString sql = {};      // of `job`, as the editor has it
        JobDraft stored = {};  // what typedDraft() gave when nothing was unsaved
        bool active = false;
        bool resumes = false;
        // By cluster: what it ran when the text was opened or deployed.
        std::map<QString, std::uint32_t> versions = {};
    };

    QLayout* buildHeader();
    QPushButton* buildMenu();
    void load(const JobDraft& job, const std::optional<SavedCluster>& origin);
    void showSettings(const JobDraft& job);
    void importSql();
    void copyToSql();
    // Without the suggested name and data directory.
    JobDraft typedDraft() const;
    std::optional<SavedCluster> cluster() const;
    AskEngine runningJob() const;
    void followWorld();
    void listViews();
    void followChange();
    void showButtons();
    // Calls `then`, unless the job is invalid or changes meanwhile.
    void checkPlan(const std::function<void(JobPlan)>& then);
    void submit(bool starts);
    Status store(std::optional<JobPlan> start);
    void deploy(const SavedCluster& target);

    const Theme& theme_;
    JobService& jobs_;
    WorkbenchHost host_;
    Opened opened_;
    Header header_;
    CatalogPanel* catalog_ = nullptr;
    FlagPanel* flags_ = nullptr;
    SettingsPanel* settings_ = nullptr;
    EditorPanel* editor_ = nullptr;
    OutputPanel* output_ = nullptr;
    std::vector<SavedCluster> clusters_;
    std::uint64_t loads_ = 0;
    bool submitting_ = false;
    QTimer planning_;
    QTimer watching_;
    QTimer listing_;
};

}  // namespace foreshard::ui
