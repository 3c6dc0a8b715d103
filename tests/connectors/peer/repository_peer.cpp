// repository_peer URI CLUSTER: a line of standard input is a call, a line of output its answer.
// An object is its name again and again, up to its size.
//   put NAME SIZE -> nothing        wait -> "ok" when all puts are answered, and how many refused
//   get NAME -> "ok SIZE"           list -> "ok NAME..."
//   remove NAME -> "ok"             trouble -> "ok TEXT"
//   refused -> "ok" and how many so far
#include "engine/common/env/real/strand_thread.h"
#include "engine/common/env/repository.h"
#include "engine/connectors/repository/open_repository.h"

#include <iostream>
#include <semaphore>

using namespace foreshard;

namespace {

Bytes contentOf(const std::string& name, std::size_t size)
{
    Bytes content = name;
    while (content.size() < size)
        content += content;
    content.resize(size);
    return content;
}

std::string said(const Error& error) { return errcName(error.code) + (" " + error.message); }

std::string answerTo(const std::string& call, Repository& repository)
{
    if (call == "trouble") return "ok " + repository.trouble();
    if (call == "list") {
        const auto names = repository.list();
        if (!names.ok()) return said(names.error());
        std::string line = "ok";
        for (const std::string& name : *names)
            line += " " + name;
        return line;
    }
    std::string name;
    std::cin >> name;
    if (call == "remove") {
        const Status status = repository.remove(name);
        return status.ok() ? "ok" : said(status.error());
    }
    const Result<Bytes> data = repository.get(name);
    if (!data.ok()) return said(data.error());
    return (*data == contentOf(name, data->size()) ? "ok " : "wrong ")
           + std::to_string(data->size());
}

}  // namespace

int main(int count, char** words)
{
    if (count != 3) return 2;
    std::counting_semaphore<> answered(0);
    int asked = 0;
    std::atomic<int> refused = 0;
    StrandThread strand("peer");
    const auto repository = openRepository(words[1], std::stoull(words[2]));
    std::cout << (repository.ok() ? "ok" : said(repository.error())) << std::endl;
    for (std::string call; repository.ok() && std::cin >> call;) {
        if (call == "put") {
            std::string name;
            std::size_t size = 0;
            std::cin >> name >> size;
            const Bytes content = contentOf(name, size);
            ++asked;
            (*repository)
                ->put(name, {content.substr(0, size / 3), Bytes{}, content.substr(size / 3)},
                      strand, [&](const Status& status) {
                          refused += status.ok() ? 0 : 1;
                          answered.release();
                      });
        } else if (call == "wait" || call == "refused") {
            for (; call == "wait" && asked > 0; --asked)
                answered.acquire();
            std::cout << "ok " << refused << std::endl;
        } else {
            std::cout << answerTo(call, **repository) << std::endl;
        }
    }
    return 0;
}
