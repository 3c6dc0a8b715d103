// Commits the error that its argument names.
#include <climits>
#include <memory>
#include <string_view>
#include <thread>

int main(int argc, char** argv)
{
    static int number = 0;
    int* volatile pointer = &number;
    const std::string_view bug = argv[argc - 1];
    if (bug == "global_overflow") return pointer[argc - 1];
    if (bug == "integer_overflow") return INT_MAX - 1 + argc;
    std::thread other([&] {
        ++number;
        if (bug == "leak") pointer = std::make_unique<int>().release();
        pointer = nullptr;
    });
    if (bug == "race") ++number;
    other.join();
    return number;
}
