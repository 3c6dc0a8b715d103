// Blocks of our compressor, read by liblz4.
#include "engine/common/base/split_mix.h"
#include "engine/common/wire/field_compressor.h"

#include <QTest>

#include <lz4.h>
#include <vector>

using namespace foreshard;

namespace {

// Fields that are new, or repeat an earlier one, from empty to longer than a match can reach back.
Bytes drawText(SplitMix64& random, std::size_t size)
{
    const std::size_t longest = std::size_t{4} << random.below(16);
    const std::uint64_t letters = 1 + random.below(256);
    std::vector<Bytes> fields;
    Bytes text;
    while (text.size() < size) {
        if (fields.empty() || random.chance(300)) {
            Bytes& field = fields.emplace_back(random.below(longest), '\0');
            for (char& c : field)
                c = static_cast<char>(',' + random.below(letters));
        }
        text += fields[random.below(fields.size())];
        text += random.chance(200) ? '\n' : ',';
    }
    text.resize(size);
    return text;
}

bool restores(std::span<const char> block, BytesView text)
{
    Bytes back(text.size(), '\0');
    const int size = static_cast<int>(text.size());
    return LZ4_decompress_safe(block.data(), back.data(), static_cast<int>(block.size()), size)
               == size
           && back == text;
}

}  // namespace

class FieldCompressorTest : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void randomTexts_comeBackTheSame_orDoNotFit()
    {
        for (std::uint64_t seed = 1; seed <= 1500; ++seed) {
            SplitMix64 random(seed);
            const Bytes text = drawText(random, 1 + random.below(std::size_t{64} << seed % 13));
            // Exact sizes, so that a sanitizer notices any access beyond them.
            const std::vector<char> input(text.begin(), text.end());
            std::vector<char> room(2 * text.size() + 100);
            const std::size_t size = compressFields({input.data(), input.size()}, room);
            QVERIFY2(size > 0 && restores({room.data(), size}, text), std::to_string(seed).c_str());

            std::vector<char> tooSmall(random.below(size));
            QCOMPARE(compressFields(text, tooSmall), std::size_t{0});
        }
    }

    void repeatedFields_shrink()
    {
        Bytes text;
        for (int row = 0; row < 2000; ++row)
            text += std::to_string(row) + ",https://example.org/products/catalogue,200\n";
        std::vector<char> room(text.size());
        const std::size_t size = compressFields(text, room);
        QVERIFY(size > 0 && size < text.size() / 5);
        QVERIFY(restores({room.data(), size}, text));
    }
};

QTEST_GUILESS_MAIN(FieldCompressorTest)
#include "tst_field_compressor.moc"
