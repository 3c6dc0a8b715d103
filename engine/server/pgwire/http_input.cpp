#include "engine/server/pgwire/http_input.h"

#include "engine/common/env/real/files/posix_disk.h"
#include "engine/common/model/plain_text.h"
#include "engine/connectors/encoding/logical_values.h"
#include "engine/server/http/http_daemon.h"
#include "engine/server/pgwire/commands.h"
#include "engine/server/pgwire/session.h"

#include <netdb.h>

namespace foreshard::pg {
namespace {

constexpr std::size_t kBodyBytesMax = 16U << 20U;
constexpr BytesView kTablesPath = "/tables/";

struct HttpReply {
    int status = 200;
    std::string body = {};
};

HttpReply refusalOf(int status, const Error& error)
{
    return {status, R"({"error":)" + jsonString(error.withoutPosition().message) + R"(,"code":")"
                        + sqlStateOf(error) + "\"}"};
}

HttpReply refusalOf(int status, const std::string& text)
{
    return {status, R"({"error":)" + jsonString(text) + '}'};
}

int httpStatusOf(const Error& error)
{
    const std::string state = sqlStateOf(error);
    if (state == "42P01") return 404;
    if (state == "23505") return 409;
    const bool mayPass = state == "40001" || error.code == Errc::kTimeout
                         || error.code == Errc::kUnavailable || error.code == Errc::kNoSpace;
    return mayPass ? 503 : 400;
}

std::string headerOf(MHD_Connection* connection, const char* name)
{
    const char* const value = MHD_lookup_connection_value(connection, MHD_HEADER_KIND, name);
    return value != nullptr ? value : "";
}

std::string originOf(MHD_Connection* connection)
{
    const auto* const info =
        MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CLIENT_ADDRESS);
    std::array<char, NI_MAXHOST> host{};
    if (info != nullptr)
        getnameinfo(info->client_addr, sizeof(sockaddr_in6), host.data(), host.size(), nullptr, 0,
                    NI_NUMERICHOST);
    return host.data();
}

MHD_Result sendReply(MHD_Connection* connection, const HttpReply& reply)
{
    HttpHeaders headers = {{"Content-Type", "application/json"}};
    if (reply.status == 401) headers.emplace_back("WWW-Authenticate", R"(Basic realm="foreshard")");
    return queueHttpResponse(connection, static_cast<unsigned>(reply.status), reply.body + '\n',
                             headers);
}

HttpReply bodyTooLarge()
{
    return refusalOf(
        413, "the body has more than " + std::to_string(kBodyBytesMax) + " bytes: divide it");
}

// A request whose headers are accepted.
struct HttpUpload {
    explicit HttpUpload(QueryMemory& memory) : reservation(memory) {}

    void add(BytesView part)
    {
        if (failure) return;
        body += part;
        const Status fits = reservation.reserve(body.size());
        if (!fits.ok()) failure = refusalOf(503, fits.error());
        if (body.size() > kBodyBytesMax) failure = bodyTooLarge();
    }

    Cursor reservation;
    RowInput input;
    Settings::Values settings;
    Bytes body;
    std::optional<HttpReply> failure;  // is sent after the rest of the body
};

// Of "text/csv; name=value". Empty if there is none.
std::string parameterOfType(std::string contentType, const std::string& name)
{
    std::erase_if(contentType, [](char c) { return c == ' ' || c == '\t' || c == '"'; });
    const std::size_t at = contentType.find(';' + name + '=');
    if (at == std::string::npos) return {};
    const std::string rest = contentType.substr(at + name.size() + 2);
    return rest.substr(0, rest.find(';'));
}

// Nothing: the type or its charset is not supported.
std::optional<RowInput> inputOfType(const std::string& contentType)
{
    const std::string type = contentType.substr(0, contentType.find_first_of("; "));
    RowInput input{.isJson = type == "application/json" || type == "application/x-ndjson"
                             || type == "application/jsonl"};
    if (type == "text/csv")
        input = {.format = {.isCsv = true,
                            .hasHeader = parameterOfType(contentType, "header") != "absent"},
                 .isHeaderBinding = true};
    else if (!input.isJson)
        return std::nullopt;
    const std::string charset = parameterOfType(contentType, "charset");
    if (charset.empty() || charset == "us-ascii") return input;
    const Result<ClientEncoding> encoding = ClientEncoding::named(charset);
    if (!encoding.ok()) return std::nullopt;
    input.format.encoding = encoding->name();
    return input;
}

class HttpDaemon final : public HttpInput {
public:
    explicit HttpDaemon(Options options) : options_(std::move(options)) {}
    ~HttpDaemon() override
    {
        isStopping_ = true;
        daemon_.reset();
    }

    Status open(const UniqueFd& socket)
    {
        HttpDaemonOptions wanted{.flags = MHD_USE_THREAD_PER_CONNECTION,
                                 .connectionsMax = options_.limits.connections,
                                 .context = this,
                                 .onRequest = &HttpDaemon::receive,
                                 .onRequestEnd = &HttpDaemon::forget};
        if (!options_.limits.certificate.empty()) {
            wanted.flags |= MHD_USE_TLS;
            FS_TRY(certificate_, PosixDisk().readWhole(options_.limits.certificate));
            FS_TRY(key_, PosixDisk().readWhole(options_.limits.key));
            wanted.items = {{MHD_OPTION_HTTPS_MEM_CERT, 0, certificate_.data()},
                            {MHD_OPTION_HTTPS_MEM_KEY, 0, key_.data()},
                            {MHD_OPTION_HTTPS_PRIORITIES, 0, ciphers_.data()}};
        }
        daemon_ = startHttpDaemon(socket, std::move(wanted));
        if (daemon_ != nullptr) return {};
        return Error{Errc::kInvalid, "--http-listen: the server cannot start"}.withAdvice(
            "check that --pg-cert and --pg-key are PEM files");
    }

    void start(CatalogAccess& catalog, ViewStore& deployed) override
    {
        deployed_ = &deployed;
        catalog_ = &catalog;
    }

private:
    // Is called for the headers, for each part of the body, and at its end.
    // NOLINTNEXTLINE(readability-function-size): the library defines the parameters
    static MHD_Result receive(void* self, MHD_Connection* connection, const char* path,
                              const char* method, const char* /*version*/, const char* part,
                              std::size_t* partBytes, void** state)
    {
        HttpDaemon& daemon = *static_cast<HttpDaemon*>(self);
        if (*state == nullptr) {
            auto upload = std::make_unique<HttpUpload>(daemon.options_.memory);
            if (const auto refusal = daemon.admit(connection, method, path, *upload))
                return sendReply(connection, *refusal);
            *state = upload.release();
            return MHD_YES;
        }
        HttpUpload& upload = *static_cast<HttpUpload*>(*state);
        if (*partBytes > 0) {
            upload.add({part, std::exchange(*partBytes, 0)});
            return MHD_YES;
        }
        if (upload.failure) return sendReply(connection, *upload.failure);
        const Result<std::uint64_t> rows = daemon.store(upload.input, upload.body, upload.settings);
        return sendReply(connection,
                         rows.ok() ? HttpReply{200, R"({"rows":)" + std::to_string(*rows) + '}'}
                                   : refusalOf(httpStatusOf(rows.error()), rows.error()));
    }

    static void forget(void* /*self*/, MHD_Connection* /*connection*/, void** state,
                       MHD_RequestTerminationCode /*reason*/)
    {
        const std::unique_ptr<HttpUpload> ended(
            static_cast<HttpUpload*>(std::exchange(*state, nullptr)));
    }

    // Empty if the login is wrong.
    std::string userOf(MHD_Connection* connection) const
    {
        const std::string header = headerOf(connection, "Authorization");
        const std::size_t space = header.find(' ');
        if (!sameName(header.substr(0, space), "basic")) return {};
        const Bytes login = fromBase64(BytesView(header).substr(space + 1)).value_or("");
        std::string user = login.substr(0, login.find(':'));
        if (options_.users.hasPassword(user, login.substr(login.find(':') + 1))) return user;
        options_.logFailedLogin(originOf(connection), user, "authentication");
        return {};
    }

    // Returns a refusal, or prepares `upload`.
    std::optional<HttpReply> admit(MHD_Connection* connection, BytesView method,
                                   const std::string& path, HttpUpload& upload) const
    {
        if (catalog_ == nullptr)
            return refusalOf(503, "the machine is starting, or its cluster has no partitions");
        const std::string user = userOf(connection);
        if (user.empty())
            return refusalOf(401,
                             "the login failed: send the user and password as Basic "
                             "authentication");
        if (!options_.users.isOperator(user))
            return refusalOf(403, "this login is read-only: log in as a user of --pg-operators");
        if (!path.starts_with(kTablesPath)) return refusalOf(404, "use POST /tables/NAME");
        if (method != "POST") return refusalOf(405, "use POST");
        std::optional<RowInput> input =
            inputOfType(lowerCase(headerOf(connection, "Content-Type")));
        const std::string coding = headerOf(connection, "Content-Encoding");
        if (!input || (!coding.empty() && !sameName(coding, "identity")))
            return refusalOf(415,
                             "set Content-Type to application/json or text/csv with a charset such "
                             "as utf-8, and do not compress the body");
        const std::string name = path.substr(kTablesPath.size());
        const std::size_t dot = name.find('.');
        input->table = {name.substr(0, dot)};
        if (dot != std::string::npos) input->table.push_back(name.substr(dot + 1));
        upload.input = std::move(*input);
        upload.settings = {{"user", user},
                           {"idempotency_key", headerOf(connection, "Idempotency-Key")}};
        const std::string announced = headerOf(connection, "Content-Length");
        if (std::strtoull(announced.c_str(), nullptr, 10) > kBodyBytesMax) return bodyTooLarge();
        return std::nullopt;
    }

    Result<std::uint64_t> store(const RowInput& input, BytesView body,
                                const Settings::Values& values)
    {
        using Clock = std::chrono::steady_clock;
        const auto deadline = Clock::now() + std::chrono::seconds(options_.limits.timeoutSeconds);
        const MayWait mayWait = [&]() -> Status {
            if (!isStopping_ && Clock::now() < deadline) return {};
            return Error{Errc::kTimeout, "the request has timed out"}.withAdvice(
                "repeat it with the same Idempotency-Key");
        };
        FS_TRY(const Settings settings, Settings::of(values, true));
        const auto session =
            catalog_.load()->openSession(*deployed_, options_.memory, values.at("user"));
        return Commands({*session, options_.memory, mayWait, mayWait, session.get(), true},
                        settings)
            .push(input, body);
    }

    Options options_;
    Bytes certificate_;
    Bytes key_;
    std::string ciphers_ = "NORMAL:-VERS-TLS1.0:-VERS-TLS1.1";
    HttpDaemonHandle daemon_{nullptr, MHD_stop_daemon};
    std::atomic<CatalogAccess*> catalog_{nullptr};
    ViewStore* deployed_ = nullptr;
    std::atomic<bool> isStopping_{false};
};

}  // namespace

Result<std::unique_ptr<HttpInput>> HttpInput::listen(UniqueFd socket, Options options)
{
    auto input = std::make_unique<HttpDaemon>(std::move(options));
    FS_TRY_STATUS(input->open(socket));
    return {std::move(input)};
}

}  // namespace foreshard::pg
