#pragma once
// What somebody has written down at a moment.
#include "engine/common/base/time.h"

#include <QString>

#include <vector>

namespace foreshard::ui {

struct Note {
    WallMillis wallMs = 0;
    QString text;
    friend bool operator==(const Note&, const Note&) = default;
};
inline constexpr std::size_t kNotesMax = 500;  // of one cluster; then the oldest go

}  // namespace foreshard::ui
