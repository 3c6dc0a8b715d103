#include "engine/connectors/postgres/table_address.h"

#include "engine/common/model/connectors/table_option_reader.h"
#include "engine/connectors/broker/broker_address.h"
#include "engine/connectors/format/database_changes.h"
#include "engine/connectors/format/source_uri.h"

#include <algorithm>

namespace foreshard::cdc {
namespace {

Status checkAddress(const TableAddress& address)
{
    constexpr std::size_t kNameBytesMax = 63;
    const auto refuse = [](const std::string& option, const char* wanted) {
        return Error{Errc::kInvalid, "the source's " + option + " is invalid: use " + wanted};
    };
    const auto& [slot, publication, onLoss] = address.options;
    if (address.table.empty() || address.table.find('=') != std::string::npos)
        return refuse("table", "NAME or SCHEMA.NAME");
    if (slot.size() > kNameBytesMax
        || slot.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") != std::string::npos)
        return refuse("slot", "up to 63 lower-case letters, digits and _");
    if (publication.size() > kNameBytesMax || publication.find('=') != std::string::npos)
        return refuse("publication", "the name of an existing publication");
    if (!onLoss.empty() && onLoss != "stop" && onLoss != "copy")
        return refuse("on_loss", "stop or copy");
    return {};
}

// Null for a parameter of libpq.
std::string* placeOfParameter(BytesView name, TableAddress& address)
{
    if (name == "table") return &address.table;
    if (name == "slot") return &address.options.slot;
    if (name == "publication") return &address.options.publication;
    if (name == "on-loss") return &address.options.onLoss;
    if (name == "$column") return &address.use.columns.emplace_back();
    if (name == "$key") return &address.use.key.emplace_back();
    if (name == "$declared") return &address.use.declared;
    return name == "$definition" ? &address.use.definition : nullptr;
}

}  // namespace

Status StreamOptions::add(const StreamOptions& other)
{
    using Self = StreamOptions;
    for (const auto option : {&Self::slot, &Self::publication, &Self::onLoss}) {
        if ((this->*option).empty()) this->*option = other.*option;
        if ((other.*option).empty() || this->*option == other.*option) continue;
        return Error{Errc::kInvalid,
                     "two tables differ in slot, publication or on_loss: the tables of one "
                     "database share these options: set each on one table only"};
    }
    return {};
}

Result<TableAddress> TableAddress::parse(const std::string& uri)
{
    TableAddress address;
    const BytesView rest = BytesView(uri).substr(kDatabaseLogPrefix.size());
    const std::size_t question = std::min(rest.find('?'), rest.size());
    std::string query;
    for (const BytesView part : splitAt(rest.substr(std::min(question + 1, rest.size())), '&')) {
        const BytesView name = part.substr(0, part.find('='));
        if (std::string* const place = placeOfParameter(name, address))
            *place = percentDecoded(part.substr(std::min(name.size() + 1, part.size())));
        else if (name == "$preview")
            address.isPreview = true;
        else if (name == "$clock")
            address.hasClock = true;
        else
            query.append(query.empty() ? "" : "&") += part;
    }
    FS_TRY(address.server, parsePostgres(std::string(rest.substr(0, question)), query));
    FS_TRY_STATUS(checkAddress(address));
    return address;
}

std::string TableAddress::publicName() const
{
    std::string name = std::string(kDatabaseLogPrefix) + publicConninfo(server);
    appendOption(name, "table", table);
    return name;
}

std::string TableAddress::database() const
{
    PostgresSettings place = server;
    place.emplace("port", "5432");
    if (place.contains("dbname")) place.erase("user");  // otherwise it names the database
    return publicConninfo(place);
}

std::string withTableUse(std::string uri, const TableUse& use)
{
    for (const std::string& column : use.columns)
        appendOption(uri, "$column", column);
    for (const std::string& column : use.key)
        appendOption(uri, "$key", column);
    appendOption(uri, "$definition", use.definition);
    appendOption(uri, "$declared", use.declared);
    return uri;
}

std::string withClock(std::string uri)
{
    appendOption(uri, "$clock", "true");
    return uri;
}

std::string asPreview(std::string uri)
{
    appendOption(uri, "$preview", "true");
    return uri;
}

Result<PostgresSettings> serverOfUrl(const std::string& url)
{
    const std::size_t question = url.find('?');
    Result<PostgresSettings> server = parsePostgres(
        url.substr(0, question), question == std::string::npos ? "" : url.substr(question + 1));
    if (server.ok()) return server;
    return Error{Errc::kInvalid, "the database's URL is invalid: it has an unknown form or setting"}
        .withAdvice("write postgres://USER@HOST/DATABASE, or 'host=H dbname=D user=U'");
}

}  // namespace foreshard::cdc
