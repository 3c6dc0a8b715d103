#pragma once
// What somebody might want to do with a file, made of its own fields and values. Pure.
#include "ui/bridge/stream_preview.h"

#include <QStringList>

namespace foreshard::ui {

// Of the fields whose texts come again the one with the most of them: keys, and not grades.
std::size_t likelyKey(const StreamPreview& preview);

struct FieldExamples {
    QString field;
    QStringList lets = {};
    QStringList conditions = {};
    QStringList aggregates = {};
};
// Of the first fields.
std::vector<FieldExamples> examplesOf(const StreamPreview& preview);

}  // namespace foreshard::ui
