#pragma once
// Why a shard is, or was, as it is: the same answer as that of `foreshard why`, to read and to
// copy. One window for all questions. Qt thread only.
#include "ui/bridge/engine_bridge.h"
#include "ui/theme/theme.h"

#include <QDialog>

#include <optional>

class QPlainTextEdit;

namespace foreshard::ui {

class WhySheet final : public QDialog {
    Q_OBJECT

public:
    WhySheet(EngineBridge& bridge, const Theme& theme, QWidget* parent);

    // Without a moment: as it is shown now.
    void ask(ShardId shard, std::optional<WallMillis> at);

private:
    EngineBridge& bridge_;
    QPlainTextEdit* answer_;
    std::uint64_t asked_ = 0;  // grows: only the newest answer counts
};

}  // namespace foreshard::ui
