#pragma once
// Inquiries and findings as bytes (FORMAT.md). Pure.
#include "engine/common/base/bytes.h"
#include "engine/common/base/result.h"
#include "engine/common/model/inquiry.h"

namespace foreshard {

Bytes encodeInquiry(Inquiry inquiry);
Bytes encodeFindings(Findings findings);
// kUnsupported, of both: the bytes are damaged or from another version.
Result<Inquiry> decodeInquiry(BytesView bytes);
Result<Findings> decodeFindings(BytesView bytes);

}  // namespace foreshard
