# The one target that sees LibTorch: a module opened at run time, never linked.
if(NOT FORESHARD_WITH_TORCH)
    return()
endif()
fs_compile_quickly()
add_library(foreshard_predictor MODULE operator_check.cpp predictor_torch.cpp)
target_include_directories(foreshard_predictor PRIVATE ${CMAKE_SOURCE_DIR})
target_link_libraries(foreshard_predictor PRIVATE fs_common torch torch_cpu c10)
