#pragma once
// Tells from the first bytes of a source that it is not the text its format asks for. Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"
#include "engine/connectors/format/source_uri.h"

namespace foreshard {

// Enough for every check, unless the source begins with blank lines without end.
inline constexpr std::size_t kTextHeadBytes = 4096;

// Does `head` hold enough to be judged: kTextHeadBytes, or a whole line that is not blank?
bool headIsEnough(BytesView head);

// UTF-16 or UTF-32 with their byte order, as iconv calls them; empty: it is neither.
std::string wideEncodingOf(BytesView head);

// kInvalid: `head` is compressed, in another encoding, a known binary format, or (jsonl) an array
// or an object over several lines; the message says what to do about it.
Status checkText(BytesView head, RecordFormatKind format);

}  // namespace foreshard
