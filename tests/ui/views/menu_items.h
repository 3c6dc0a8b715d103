#pragma once
// Every menu item of the window, with the test that covers it.

namespace foreshard::ui {

struct Tested {
    const char* item;
    const char* test;  // a case of tests/ui that chooses the item or presses its key
};

constexpr const char* kPagesTest = "eachPage_hasAButton_aMenuEntry_andAShortcut_thatLeadToIt";
constexpr const char* kTabsTest = "eachTab_hasAMenuEntry";
constexpr const char* kNodeTest = "node_saysWhatMakesItBusy_andIsDrainedFromItsMenu";
constexpr const char* kPolicyTest = "eachIntervalPolicy_isSetAsItIsCalled_onceConfirmed";
constexpr const char* kThemeTest = "eachTheme_isTaken_andTheOnlyOneThatIsChecked";
constexpr const char* kLanguageTest = "language_isKeptForTheNextStart";
constexpr const char* kLayoutTest = "eachLayout_arrangesPageAndPanels";

constexpr Tested kTested[] = {
    {"Save this page\u2026", "page_isSavedWhereTheDialogSays"},
    {"Create a report\u2026", "report_isWrittenWhereTheDialogSays"},
    {"Save a recording\u2026", "recording_isWrittenWhereTheDialogSays"},
    {"Save a support bundle\u2026", "supportBundle_isWrittenWhereTheDialogSays"},
    {"Add a note\u2026", "note_isTypedInPlace_andKeptWithEnter"},
    {"Alert thresholds\u2026", "limits_areAskedFor_fromTheMenu"},
    {"Quit", "quit_closesTheWindow"},
    {"Overview", kPagesTest},
    {"Shards", kPagesTest},
    {"Checkpoints", kPagesTest},
    {"Cluster", kPagesTest},
    {"Machines", kTabsTest},
    {"Drills", kTabsTest},
    {"Versions", kTabsTest},
    {"Jobs", kTabsTest},
    {"All jobs", kTabsTest},
    {"Board", kTabsTest},
    {"Timeline", kTabsTest},
    {"Heatmap", kTabsTest},
    {"Charts", kTabsTest},
    {"Forecast", kPagesTest},
    {"Raft", kTabsTest},
    {"Correlation", kPagesTest},
    {"Streams", kTabsTest},
    {"Rows", kTabsTest},
    {"Operators", kTabsTest},
    {"Results", kPagesTest},
    {"Events", kTabsTest},
    {"Show as table", "tableKey_turnsTheBoardIntoATable_andBack"},
    {"Filter the shards", "slash_filters_andEscapeShowsAllAgain"},
    {"Inspector", "inspector_isHidden_andShownAgain"},
    {"Alerts, tasks, audit, events", "drawer_isOpened_andClosedAgain"},
    {"Rewind", "keys_walkInTime_fromMarkToMark"},
    {"System theme", kThemeTest},
    {"Dark theme", kThemeTest},
    {"Light theme", kThemeTest},
    {"High contrast theme", kThemeTest},
    {"Reduce motion", "reducedMotion_leavesCardsNoTimeToTravel_alsoAtTheNextStart"},
    {"Watch", kLayoutTest},
    {"Incident", kLayoutTest},
    {"Capacity", kLayoutTest},
    {"Save current layout as\u2026", "layout_isSavedUnderItsName_andIsInTheMenu"},
    {"System language", kLanguageTest},
    {"English", kLanguageTest},
    {"Deutsch", kLanguageTest},
    {"Restore default layout", "defaultLayout_bringsTheInspectorBack"},
    {"Freeze view", "pause_holdsThePicture_untilItIsLiveAgain"},
    {"Explain the selected shard", "why_isAnswered_toAKey_aButton_andAnEvent"},
    {"Rehearse the open proposal", "rehearsal_isShownOnItsPage"},
    {"Edit the open proposal", "proposal_isEditedOnTheBoard"},
    {"Intervals by class", kPolicyTest},
    {"Intervals by recovery target: 1 s", kPolicyTest},
    {"Intervals by recovery target: 5 s", kPolicyTest},
    {"Intervals fixed at 100 ms", kPolicyTest},
    {"Intervals fixed at 500 ms", kPolicyTest},
    {"Intervals fixed at 1 s", kPolicyTest},
    {"Move\u2026", "keyboardMove_doesTheSameAsTheMouse"},
    {"Draft a move\u2026", "draftKey_stagesAMove_andMovesNothing"},
    {"Split\u2026", "splitKey_draftsASplit_ontoTheChosenNode"},
    {"Merge the selected shards", "mergeKey_draftsOneShardOfThem"},
    {"Set interval\u2026", "intervalKey_setsTheChosenOne"},
    {"Checkpoint now", "checkpointKey_sendsOneCommand"},
    {"Balance the load\u2026", "balanceKey_draftsABalance"},
    {"Undo the plan", "undoKey_takesTheNewestPlanBack"},
    {"Drain\u2026", kNodeTest},
    {"Cordon or uncordon", kNodeTest},
    {"Kill (drill)\u2026", "kill_isOfTheSelectedNode_andAskedFirst"},
    {"Find a command", "palette_runsWhatIsTyped"},
    {"SQL reference", "sqlReference_opensFromTheMenu"},
    {"Handbook", "handbook_opensAtThePageThatIsSeen"},
    {"Show the log", "log_isShownFromTheMenu"},
    {"Shortcuts", "shortcutSheet_hasTheKeysOfTheMenus"},
    {"About Foreshard", "about_namesTheLicence"},
};

}  // namespace foreshard::ui
