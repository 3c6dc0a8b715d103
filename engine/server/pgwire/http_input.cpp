#include "engine/server/pgwire/http_input.h"

#include "engine/common/model/plain_text.h"
#include "engine/connectors/encoding/logical_values.h"
#include "engine/server/pgwire/commands.h"
#include "engine/server/pgwire/session.h"

#include <civetweb.h>

namespace foreshard::pg {
namespace {

constexpr std::size_t kBodyBytesMax = 16U << 20U;
constexpr std::uint32_t kHttpThreadsMax = 16;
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

std::string headerOf(const mg_connection* connection, const char* name)
{
    const char* const value = mg_get_header(connection, name);
    return value != nullptr ? value : "";
}

// Nothing: the type is not supported.
std::optional<RowInput> inputOfType(const std::string& contentType)
{
    const std::string type = lowerCase(contentType.substr(0, contentType.find_first_of("; ")));
    if (type == "text/csv")
        return RowInput{.format = {.isCsv = true, .hasHeader = true}, .isHeaderBinding = true};
    if (type == "application/json" || type == "application/x-ndjson" || type == "application/jsonl")
        return RowInput{.isJson = true};
    return std::nullopt;
}

class CivetInput final : public HttpInput {
public:
    explicit CivetInput(Options options) : options_(std::move(options)) {}
    ~CivetInput() override
    {
        isStopping_ = true;
        if (server_ != nullptr) mg_stop(server_);
    }

    Status open()
    {
        const std::string port = options_.address + (options_.tls ? "s" : "");
        const std::string threads =
            std::to_string(std::min(options_.limits.connections, kHttpThreadsMax));
        std::array<const char*, 11> settings = {"listening_ports",
                                                port.c_str(),
                                                "num_threads",
                                                threads.c_str(),
                                                "enable_keep_alive",
                                                "yes",
                                                "request_timeout_ms",
                                                "10000",
                                                "tcp_nodelay",
                                                "1",
                                                nullptr};
        mg_callbacks callbacks{};
        callbacks.begin_request = [](mg_connection* connection) {
            return static_cast<CivetInput*>(mg_get_request_info(connection)->user_data)
                ->serve(connection);
        };
        callbacks.log_message = [](const mg_connection*, const char*) { return 1; };
        callbacks.external_ssl_ctx = [](void** context, void* self) {
            *context = static_cast<CivetInput*>(self)->options_.tls.get();
            return *context != nullptr ? 1 : 0;
        };
        mg_init_library(options_.tls ? MG_FEATURES_TLS : MG_FEATURES_DEFAULT);
        server_ = mg_start(&callbacks, this, settings.data());
        if (server_ != nullptr) return {};
        return Error{Errc::kBusy, "--http-listen " + options_.address + ": cannot listen there"}
            .withAdvice("use a free port on an address of this machine");
    }

    void start(CatalogAccess& catalog, ViewStore& deployed) override
    {
        deployed_ = &deployed;
        catalog_ = &catalog;
    }

private:
    int serve(mg_connection* connection)
    {
        const HttpReply reply = answer(connection);
        // The body of a refused request may be unread.
        if (reply.status != 200) mg_disable_connection_keep_alive(connection);
        const std::string text =
            "HTTP/1.1 " + std::to_string(reply.status) + ' '
            + mg_get_response_code_text(connection, reply.status)
            + (reply.status == 401 ? "\r\nWWW-Authenticate: Basic realm=\"foreshard\"" : "")
            + (reply.status != 200 ? "\r\nConnection: close" : "")
            + "\r\nContent-Type: application/json\r\nContent-Length: "
            + std::to_string(reply.body.size() + 1) + "\r\n\r\n" + reply.body + '\n';
        mg_write(connection, text.data(), text.size());
        return reply.status;
    }

    // Empty if the login is wrong.
    std::string userOf(const mg_connection* connection) const
    {
        const std::string header = headerOf(connection, "Authorization");
        const std::size_t space = header.find(' ');
        if (!sameName(header.substr(0, space), "basic")) return {};
        const Bytes login = fromBase64(BytesView(header).substr(space + 1)).value_or("");
        std::string user = login.substr(0, login.find(':'));
        if (options_.users.hasPassword(user, login.substr(login.find(':') + 1))) return user;
        options_.logFailedLogin(mg_get_request_info(connection)->remote_addr, user,
                                "authentication");
        return {};
    }

    HttpReply answer(mg_connection* connection)
    {
        const mg_request_info& request = *mg_get_request_info(connection);
        if (catalog_ == nullptr)
            return refusalOf(503, "the machine is starting, or its cluster has no partitions");
        const std::string user = userOf(connection);
        if (user.empty())
            return refusalOf(401,
                             "the login failed: send the user and password as Basic "
                             "authentication");
        if (!options_.users.isOperator(user))
            return refusalOf(403, "this login is read-only: log in as a user of --pg-operators");
        const std::string path = request.local_uri != nullptr ? request.local_uri : "";
        if (!path.starts_with(kTablesPath)) return refusalOf(404, "use POST /tables/NAME");
        if (BytesView(request.request_method) != "POST") return refusalOf(405, "use POST");
        std::optional<RowInput> input = inputOfType(headerOf(connection, "Content-Type"));
        if (!input || !headerOf(connection, "Content-Encoding").empty())
            return refusalOf(415,
                             "set Content-Type to application/json or text/csv, and do not "
                             "compress the body");
        const std::string name = path.substr(kTablesPath.size());
        const std::size_t dot = name.find('.');
        input->table = {name.substr(0, dot)};
        if (dot != std::string::npos) input->table.push_back(name.substr(dot + 1));
        Cursor reservation(options_.memory);
        Bytes body;
        if (const HttpReply failure = readBody(connection, reservation, body);
            failure.status != 200)
            return failure;
        const Result<std::uint64_t> rows =
            store(*input, body,
                  {{"user", user}, {"idempotency_key", headerOf(connection, "Idempotency-Key")}});
        if (!rows.ok()) return refusalOf(httpStatusOf(rows.error()), rows.error());
        return {200, R"({"rows":)" + std::to_string(*rows) + '}'};
    }

    static HttpReply readBody(mg_connection* connection, Cursor& reservation, Bytes& body)
    {
        const HttpReply tooLarge = refusalOf(
            413, "the body has more than " + std::to_string(kBodyBytesMax) + " bytes: divide it");
        const long long announced = mg_get_request_info(connection)->content_length;
        if (announced > static_cast<long long>(kBodyBytesMax)) return tooLarge;
        if (sameName(headerOf(connection, "Expect"), "100-continue")) {
            constexpr BytesView kContinue = "HTTP/1.1 100 Continue\r\n\r\n";
            mg_write(connection, kContinue.data(), kContinue.size());
        }
        Bytes part(Wire::kBufferBytes, '\0');
        int size = 0;
        while ((size = mg_read(connection, part.data(), part.size())) > 0) {
            body.append(part, 0, static_cast<std::size_t>(size));
            if (body.size() > kBodyBytesMax) return tooLarge;
            if (const Status fits = reservation.reserve(body.size()); !fits.ok())
                return refusalOf(503, fits.error());
        }
        if (size < 0 || std::ssize(body) < announced)
            return refusalOf(400, "the body is incomplete: send the request again");
        return {};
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
    mg_context* server_ = nullptr;
    std::atomic<CatalogAccess*> catalog_{nullptr};
    ViewStore* deployed_ = nullptr;
    std::atomic<bool> isStopping_{false};
};

}  // namespace

Result<std::unique_ptr<HttpInput>> HttpInput::listen(Options options)
{
    auto input = std::make_unique<CivetInput>(std::move(options));
    FS_TRY_STATUS(input->open());
    return {std::move(input)};
}

}  // namespace foreshard::pg
