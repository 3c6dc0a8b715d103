#include "engine/server/pgwire/client_encoding.h"

#include "engine/connectors/format/utf8.h"
#include "engine/query/pipeline/scalar/text/unicode_text.h"
#include "engine/query/pipeline/sql_state.h"

#include <array>
#include <cctype>
#include <iconv.h>

namespace foreshard::pg {
namespace {

// The names in PostgreSQL and in iconv.
constexpr auto kClientEncodings = std::to_array<std::pair<const char*, const char*>>({
    {"LATIN1", "ISO-8859-1"},
    {"LATIN2", "ISO-8859-2"},
    {"LATIN3", "ISO-8859-3"},
    {"LATIN4", "ISO-8859-4"},
    {"LATIN5", "ISO-8859-9"},
    {"LATIN6", "ISO-8859-10"},
    {"LATIN7", "ISO-8859-13"},
    {"LATIN8", "ISO-8859-14"},
    {"LATIN9", "ISO-8859-15"},
    {"LATIN10", "ISO-8859-16"},
    {"ISO_8859_5", "ISO-8859-5"},
    {"ISO_8859_6", "ISO-8859-6"},
    {"ISO_8859_7", "ISO-8859-7"},
    {"ISO_8859_8", "ISO-8859-8"},
    {"WIN874", "WINDOWS-874"},
    {"WIN1250", "WINDOWS-1250"},
    {"WIN1251", "WINDOWS-1251"},
    {"WIN1252", "WINDOWS-1252"},
    {"WIN1253", "WINDOWS-1253"},
    {"WIN1254", "WINDOWS-1254"},
    {"WIN1255", "WINDOWS-1255"},
    {"WIN1256", "WINDOWS-1256"},
    {"WIN1257", "WINDOWS-1257"},
    {"WIN1258", "WINDOWS-1258"},
    {"WIN866", "CP866"},
    {"KOI8R", "KOI8-R"},
    {"KOI8U", "KOI8-U"},
    {"EUC_CN", "EUC-CN"},
    {"EUC_JP", "EUC-JP-MS"},
    {"EUC_KR", "EUC-KR"},
    {"EUC_TW", "EUC-TW"},
    {"SJIS", "CP932"},
    {"BIG5", "BIG5"},
    {"GBK", "GBK"},
    {"GB18030", "GB18030"},
    {"UHC", "CP949"},
});

// PostgreSQL ignores letter case and punctuation.
std::string bareEncodingName(BytesView name)
{
    std::string bare;
    for (const char c : name)
        if (std::isalnum(static_cast<unsigned char>(c)) != 0)
            bare += static_cast<char>(std::tolower(c));
    return bare;
}

std::shared_ptr<void> openConverter(const char* to, const char* from)
{
    void* const converter = iconv_open(to, from);
    if (reinterpret_cast<std::intptr_t>(converter) == -1) return nullptr;
    return {converter, iconv_close};
}

// Returns the rest of the text, from the first character that cannot be converted.
BytesView appendConverted(Bytes& out, BytesView text, void* converter)
{
    constexpr std::size_t kGrowthMax = 4;
    char* from = const_cast<char*>(text.data());
    std::size_t left = text.size();
    std::size_t room = kGrowthMax * left;
    out.resize(out.size() + room);
    char* to = out.data() + out.size() - room;
    iconv(converter, &from, &left, &to, &room);
    iconv(converter, nullptr, nullptr, &to, &room);
    out.resize(out.size() - room);
    return text.substr(text.size() - left);
}

}  // namespace

Result<ClientEncoding> ClientEncoding::named(const std::string& name)
{
    const std::string bare = bareEncodingName(name);
    ClientEncoding encoding;
    if (bare.starts_with("utf8") || bare == "unicode" || bare == "sqlascii") return encoding;
    for (const auto& [own, standard] : kClientEncodings) {
        if (bare != bareEncodingName(own) && bare != bareEncodingName(standard)) continue;
        encoding.name_ = own;
        encoding.encoder_ = openConverter(standard, "UTF-8");
        encoding.decoder_ = openConverter("UTF-8", standard);
        if (encoding.encoder_ && encoding.decoder_) return encoding;
    }
    return Error{Errc::kUnsupported, "client_encoding cannot be '" + name
                                         + "': the server has no such conversion: use UTF8"};
}

Status ClientEncoding::encode(Bytes& text) const
{
    if (!isUtf8(text)) text = withValidUtf8(text);
    if (!encoder_) return {};
    Bytes converted;
    if (!appendConverted(converted, text, encoder_.get()).empty())
        return sql::withState(
            sql::SqlState::kUntranslatable,
            Error{Errc::kInvalid,
                  std::string("a value cannot be sent: ") + name_
                      + " lacks one of its characters: set client_encoding to UTF8"});
    text = std::move(converted);
    return {};
}

Bytes ClientEncoding::encodedLossily(BytesView text) const
{
    Bytes valid = withValidUtf8(text);
    if (!encoder_) return valid;
    Bytes converted;
    for (BytesView rest = valid; !rest.empty();)
        if (!appendConverted(converted, sql::unicode::takeFirst(rest), encoder_.get()).empty())
            converted += '?';
    return converted;
}

Result<Bytes> ClientEncoding::decoded(BytesView text) const
{
    if (!decoder_) return Bytes(text);
    Bytes converted;
    if (appendConverted(converted, text, decoder_.get()).empty()) return converted;
    return sql::withState(
        sql::SqlState::kInvalidEncoding,
        Error{Errc::kInvalid, std::string("a text cannot be read: it is not valid ") + name_
                                  + ": check client_encoding"});
}

}  // namespace foreshard::pg
