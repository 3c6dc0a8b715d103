#include "ui/workbench/editor_panel.h"
#include "ui/workbench/sql_editor.h"
#include "ui/workbench/workbench.h"

#include <QLineEdit>

namespace foreshard::ui {

UnsavedWork unsavedWorkOf(const Workbench& bench)
{
    UnsavedWork work;
    const SqlEditor& scratch = bench.editor_->scratch();
    if (scratch.document()->isModified()) work.adHoc = scratch.sql().trimmed();
    if (bench.typedDraft().query == bench.opened_.stored.query) return work;
    work.origin = bench.opened_.origin;
    if (work.origin && bench.opened_.versions.contains(work.origin->where))
        work.version = bench.opened_.versions.at(work.origin->where);
    work.name = bench.header_.name->text();
    work.sql = bench.editor_->job().sql();
    return work;
}

void restoreWork(Workbench& bench, const UnsavedWork& work)
{
    const bool isStored = work.origin && work.origin->kind != ClusterKind::kConnect
                          && work.origin->kind != ClusterKind::kLocalCluster;
    const Result<JobDraft> job = isStored ? bench.jobs_.load(*work.origin) : JobDraft{};
    // The text of a job that has been deleted becomes a new job.
    bench.load(job.ok() ? *job : JobDraft{}, job.ok() ? work.origin : std::nullopt);
    if (work.origin && !isStored) bench.opened_.versions[work.origin->where] = work.version;
    bench.editor_->scratch().replaceText(work.adHoc);
    if (!work.sql) return;
    bench.header_.name->setText(work.name);
    bench.editor_->job().replaceText(*work.sql);
}

}  // namespace foreshard::ui
