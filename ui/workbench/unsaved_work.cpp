#include "ui/workbench/editor_panel.h"
#include "ui/workbench/sql_editor.h"
#include "ui/workbench/workbench.h"

#include <QLineEdit>

namespace foreshard::ui {

UnsavedWork Workbench::unsaved() const
{
    UnsavedWork work;
    const SqlEditor& scratch = editor_->scratch();
    if (scratch.document()->isModified()) work.adHoc = scratch.sql().trimmed();
    if (typedDraft().query == opened_.stored.query) return work;
    work.origin = opened_.origin;
    if (work.origin && opened_.versions.contains(work.origin->where))
        work.version = opened_.versions.at(work.origin->where);
    work.name = header_.name->text();
    work.sql = editor_->job().sql();
    return work;
}

void Workbench::restore(const UnsavedWork& work)
{
    const bool isStored = work.origin && work.origin->kind != ClusterKind::kConnect
                          && work.origin->kind != ClusterKind::kLocalCluster;
    const Result<JobDraft> job = isStored ? jobs_.load(*work.origin) : JobDraft{};
    // The text of a job that has been deleted becomes a new job.
    load(job.ok() ? *job : JobDraft{}, job.ok() ? work.origin : std::nullopt);
    if (work.origin && !isStored) opened_.versions[work.origin->where] = work.version;
    editor_->scratch().replaceText(work.adHoc);
    if (!work.sql) return;
    header_.name->setText(work.name);
    editor_->job().replaceText(*work.sql);
}

}  // namespace foreshard::ui
