#include "engine/job/directory/member_binding.h"

#include "engine/common/base/error_reason.h"

#include <sstream>
#include <string>
#include <utility>
#include <vector>

namespace foreshard {
namespace {

// "3 ENGINE", and " MEMBER:COPY" for each.
struct Kept {
    std::uint32_t members = 0;
    MemberDoor::Names names;
};

Result<Kept> readKept(Disk& disk, const DataDirectory& data)
{
    const std::string path = data.membersElsewhere();
    FS_TRY(const Bytes text, disk.readWhole(path));
    Kept kept;
    std::istringstream words(text);
    words >> kept.members >> kept.names.engine;
    std::uint32_t member = 0;
    std::uint64_t copy = 0;
    for (char colon = 0; words >> member >> colon >> copy;)
        kept.names.members[MemberId{member}] = copy;
    if ((kept.members == 3 || kept.members == 5) && kept.names.engine != 0) return kept;
    return Error{Errc::kCorrupt, path + " does not list the members of the control log",
                 ErrorReason::kFileLost}
        .withAdvice("restore it from a backup");
}

Result<std::uint32_t> bindElsewhere(Disk& disk, const DataDirectory& data, std::uint32_t wanted)
{
    constexpr std::uint32_t kUsual = 3;
    const Result<Kept> kept = readKept(disk, data);
    if (!kept.ok() && kept.error().code != Errc::kNotFound) return kept.error();
    if (!kept.ok()) return wanted == 0 ? kUsual : wanted;
    if (wanted == 0 || wanted == kept->members) return kept->members;
    return Error{Errc::kInvalid, data.path() + " has " + std::to_string(kept->members)
                                     + " members of the control log, not " + std::to_string(wanted)
                                     + ": omit --members"};
}

}  // namespace

Result<std::uint32_t> bindMembers(Disk& disk, const DataDirectory& dataDirectory,
                                  std::uint32_t wanted, bool elsewhere)
{
    const DataDirectory& data = dataDirectory;
    FS_TRY(const std::vector<std::string> others, disk.list(data.members()));
    const auto made = static_cast<std::uint32_t>(others.size()) + 1;
    if (elsewhere && made > 1)
        return Error{Errc::kInvalid, data.path() + " has the members of its control log in "
                                         + data.members() + ": omit --members-at"};
    if (elsewhere) return bindElsewhere(disk, data, wanted);
    if (disk.readWhole(data.membersElsewhere()).ok())
        return Error{Errc::kInvalid, data.path()
                                         + " has control log members that are separate "
                                           "processes: specify their endpoint with --members-at"};
    if (wanted == 0) return made;
    if (wanted >= made) return wanted;
    return Error{Errc::kInvalid, data.path() + " has " + std::to_string(made)
                                     + " members of the control log, not " + std::to_string(wanted)
                                     + ": use --members " + std::to_string(made)
                                     + ", or omit the flag"};
}

Result<MemberDoor::Options> doorFor(Disk& disk, const DataDirectory& dataDirectory,
                                    std::uint32_t members, std::uint64_t engineIfNew)
{
    MemberDoor::Options door{.here = MemberId{0}, .members = members};
    door.names.engine = engineIfNew;
    Result<Kept> kept = readKept(disk, dataDirectory);
    if (kept.ok()) door.names = std::move(kept->names);
    if (!kept.ok() && kept.error().code != Errc::kNotFound) return kept.error();
    door.keep = [&disk, path = dataDirectory.membersElsewhere(),
                 members](const MemberDoor::Names& names) {
        std::string text = std::to_string(members) + ' ' + std::to_string(names.engine);
        for (const auto& [member, copy] : names.members)
            if (copy != 0) text += ' ' + std::to_string(member.value) + ':' + std::to_string(copy);
        return disk.writeWhole(path, text);
    };
    FS_TRY_STATUS(door.keep(door.names));
    return door;
}

}  // namespace foreshard
