#pragma once
// ClusterDiagnosis diagnoses each job with a DiagnosisCore of its own, and combines the results.
// The cluster's verdict is that of its worst job. Pure.
#include "engine/server/diagnosis/diagnosis_core.h"

#include <span>

namespace foreshard {

class ClusterDiagnosis {
public:
    struct Job {
        Diagnosis diagnosis = {};
        std::int64_t lagMs = 0;
        std::uint64_t missingRows = 0;  // since its previous status
    };

    // Without incidents.
    struct Outcome {
        Diagnosis cluster = {};                // its findings name their jobs: see job_findings.h
        std::map<std::string, Job> jobs = {};  // by printable name
    };

    // One status for each job. The first is that of the cluster, which has no job name. A job that
    // is missing is forgotten. REQUIRES: !statuses.empty().
    Outcome observe(std::span<const ClusterSnapshot> statuses, const DiagnosisLimits& limits);
    void setLoadHistory(const LoadSeries& history) { cores_[""].setLoadHistory(history); }

private:
    std::map<std::string, DiagnosisCore> cores_;  // as Outcome::jobs
};

// Those of the job itself, and those of the machines, the broker and the control log.
std::vector<Incident> incidentsOfJob(const std::string& job, std::span<const Incident> all);

}  // namespace foreshard
