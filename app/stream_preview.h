#pragma once
// What a file looks like as a stream: CSV with a header, a JSON object a line, or lines of text.
// Reads its first 256 KiB.
#include "ui/bridge/stream_preview.h"

#include <string>

namespace foreshard {

Result<ui::StreamPreview> previewStream(const std::string& path);

}  // namespace foreshard
