# Training, evaluation and scoring; of it only LearningForecaster runs in a live engine.
fs_add_module(engine_predict_training
    SOURCES adwin.cpp drift_watch.cpp eval.cpp forecast_goals.cpp forecast_picture.cpp keyed_eval.cpp learning_forecaster.cpp model_contest.cpp predict_commands.cpp tick_generator.cpp tick_recording.cpp trace_replay.cpp training_set.cpp
    DEPENDS fs_engine_predict fs_engine_predict_models fs_engine_env
    PRIVATE_DEPENDS nlohmann_json::nlohmann_json)
