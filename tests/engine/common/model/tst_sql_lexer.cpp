#include "engine/common/base/split_mix.h"
#include "engine/common/model/job/sql_lexer.h"

#include <QtTest>

#include <set>

using namespace foreshard;

namespace {

using Kind = SqlLexeme::Kind;

// The lexemes without spaces, separated by bars.
std::string lexemesOf(std::string_view text)
{
    std::string all;
    while (!text.empty()) {
        const SqlLexeme lexeme = firstSqlLexeme(text);
        if (lexeme.kind != Kind::kSpace) all.append(text.substr(0, lexeme.length)) += '|';
        text.remove_prefix(lexeme.length);
    }
    return all;
}

std::string randomSqlText(SplitMix64& random)
{
    constexpr std::string_view kUnits = "''\"`$$eE\\/**--a1. \n;";
    std::string text(1 + random.next() % 12, ' ');
    for (char& c : text)
        c = kUnits[random.next() % kUnits.size()];
    return text;
}

}  // namespace

class SqlLexerTest final : public QObject {
    Q_OBJECT

private Q_SLOTS:
    void statement_isSplitAsPostgreSqlDoes()
    {
        QCOMPARE(lexemesOf("a$b,für>=1.5e3+$1 --x;\r;"), "a$b|,|für|>|=|1.5e3|+|$1|--x;|;|");
        QCOMPARE(lexemesOf("date'1' ${X}"), "date|'1'|$|{|X|}|");
    }

    void quotesAndComments_hideSemicolons()
    {
        for (const std::string text : {"'a'';'", "'\\'", "E'\\';'", R"("a"";")", "`a``;`", "$$';$$",
                                       "$t$ $$; $t$", "/* /* */ ; */", "/*/;*/"})
            QCOMPARE(lexemesOf(text + ";"), text + "|;|");
    }

    void unfinishedText_saysWhatIsOpen()
    {
        QCOMPARE(firstSqlLexeme("/* /* /* */"), (SqlLexeme{Kind::kComment, 11, 2, 2}));
        QCOMPARE(firstSqlLexeme("$tag$ a $$"), (SqlLexeme{Kind::kString, 10, 5, 1}));
        QCOMPARE(firstSqlLexeme("e'\\"), (SqlLexeme{Kind::kString, 3, 2, 1}));
        QCOMPARE(firstSqlLexeme("\"a\"\""), (SqlLexeme{Kind::kQuotedName, 4, 1, 1}));
    }

    void anyText_isSplitAlikeInBothEncodings()
    {
        SplitMix64 random(1);
        std::set<Kind> kinds;
        for (int round = 0; round < 20'000; ++round) {
            const std::string text = randomSqlText(random);
            const SqlLexeme lexeme = firstSqlLexeme(text);
            QVERIFY(lexeme.length >= 1 && lexeme.length <= text.size());
            QVERIFY(lexeme.unclosed == 0 || lexeme.length == text.size());
            QCOMPARE(firstSqlLexeme(std::u16string(text.begin(), text.end())), lexeme);
            kinds.insert(lexeme.kind);
        }
        QCOMPARE(kinds.size(), 8U);
    }

    void anyText_inQuotes_isOneLexeme()
    {
        SplitMix64 random(2);
        for (int round = 0; round < 2000; ++round) {
            const std::string quoted = inQuotes(randomSqlText(random), '\'');
            QCOMPARE(firstSqlLexeme(quoted + " '"),
                     (SqlLexeme{Kind::kString, quoted.size(), 1, 0}));
        }
    }
};

QTEST_APPLESS_MAIN(SqlLexerTest)
#include "tst_sql_lexer.moc"
