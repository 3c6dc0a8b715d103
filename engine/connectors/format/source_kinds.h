#pragma once
// Finds a kind of source among the sources of a stream. Pure.
#include "engine/common/model/rows/record.h"
#include "engine/connectors/format/source_uri.h"

#include <optional>

namespace foreshard {

inline const std::string& sourceText(const StreamSchema& schema, std::size_t source)
{
    return schema.sources.empty() ? schema.source : schema.sources.at(source).uri;
}

// The first one. A source with an invalid URI has no kind.
inline std::optional<SourceUri> sourceOfKind(const StreamSchema& schema, SourceKind kind)
{
    for (std::size_t i = 0; i == 0 || i < schema.sources.size(); ++i) {
        const Result<SourceUri> uri = parseSourceUri(sourceText(schema, i));
        if (uri.ok() && uri->kind == kind) return *uri;
    }
    return std::nullopt;
}

inline std::vector<std::size_t> columnarSources(const StreamSchema& schema)
{
    std::vector<std::size_t> sources;
    for (std::size_t i = 0; i == 0 || i < schema.sources.size(); ++i)
        if (const auto uri = parseSourceUri(sourceText(schema, i)); uri.ok() && uri->isColumnar())
            sources.push_back(i);
    return sources;
}

}  // namespace foreshard
