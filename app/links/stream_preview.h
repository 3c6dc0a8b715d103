#pragma once
// What a file looks like as a stream: its format and dialect are guessed, and its rows read by the
// engine's own parser. Reads its first 256 KiB.
#include "ui/bridge/stream_preview.h"

#include <string>

namespace foreshard {

Result<ui::StreamPreview> previewStream(const std::string& path);
Result<ui::StreamPreview> previewStream(const std::string& path, const ui::FileForm& form);
// The same for whole rows that another kind of source has delivered.
Result<ui::StreamPreview> previewSample(const Bytes& rows, const ui::FileForm& form);

// A number counts if it is a Unix time from 2001 to 2100.
bool looksLikeATime(const std::string& text);

}  // namespace foreshard
