#pragma once
// UnsavedFile keeps the workbench's unsaved text on disk; see FORMAT.md. Each running console has a
// file of its own, and takes over one that an earlier console has left.
#include "engine/common/base/result.h"
#include "ui/workbench/unsaved_work.h"

#include <QLockFile>

#include <memory>

namespace foreshard {

class UnsavedFile {
public:
    explicit UnsavedFile(const QString& folder);

    // What the file had when it was taken over.
    const ui::UnsavedWork& left() const { return left_; }
    // Writes only a change. Empty work deletes the file.
    Status store(const ui::UnsavedWork& work);

private:
    QString folder_;
    QString path_;
    std::unique_ptr<QLockFile> lock_;
    ui::UnsavedWork left_;
    ui::UnsavedWork stored_;
};

}  // namespace foreshard
