// A plug-in for clang-tidy that keeps its AST matchers out of system headers. clang-tidy discards
// findings there, but version 14 spends most of its matching time on producing them. Checks still
// see every system declaration that project code refers to, and the static analyzer is unaffected.
#include <clang/AST/ASTConsumer.h>
#include <clang/AST/ASTContext.h>
#include <clang/Basic/SourceManager.h>
#include <clang/Frontend/FrontendPluginRegistry.h>

namespace {

class ProjectScope final : public clang::ASTConsumer {
public:
    void HandleTranslationUnit(clang::ASTContext& context) override
    {
        std::vector<clang::Decl*> scope;
        // A precompiled header holds no checked file, so its declarations are not loaded.
        for (clang::Decl* declaration : context.getTranslationUnitDecl()->noload_decls())
            if (!context.getSourceManager().isInSystemHeader(declaration->getLocation()))
                scope.push_back(declaration);
        context.setTraversalScope(scope);
    }
};

class ProjectScopeAction final : public clang::PluginASTAction {
public:
    std::unique_ptr<clang::ASTConsumer> CreateASTConsumer(clang::CompilerInstance&,
                                                          llvm::StringRef) override
    {
        return std::make_unique<ProjectScope>();
    }
    bool ParseArgs(const clang::CompilerInstance&, const std::vector<std::string>&) override
    {
        return true;
    }
    ActionType getActionType() override { return AddBeforeMainAction; }
};

const clang::FrontendPluginRegistry::Add<ProjectScopeAction> kRegistration("project-scope", "");

}  // namespace
