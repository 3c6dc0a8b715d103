<?xml version="1.0" encoding="utf-8"?>
<!DOCTYPE TS>
<!-- HACKING.md, "a text of the console", says how to add to it. -->
<TS version="2.1" language="de">
<context>
    <name>console</name>
    <message><source>■ job paused</source><translation>■ Job angehalten</translation></message>
    <message><source>Start a cluster</source><translation>Cluster starten</translation></message>
    <message><source>Choose New cluster, or run: foreshard start</source><translation>Wählen Sie Neuer Cluster, oder führen Sie aus: foreshard start</translation></message>
    <message><source>Declare tables, write a query, and choose Deploy.</source><translation>Tabellen deklarieren, eine Abfrage schreiben und bereitstellen.</translation></message>
    <message><source>Watch it</source><translation>Beobachten</translation></message>
    <message><source>The Overview says whether the job keeps up, and if not, why.</source><translation>Die Übersicht sagt, ob der Job Schritt hält, und wenn nicht, warum.</translation></message>
    <message><source>Change it</source><translation>Ändern</translation></message>
    <message><source>Edit the SQL and deploy it again. No row is lost.</source><translation>Das SQL bearbeiten und erneut bereitstellen. Keine Zeile geht verloren.</translation></message>
    <message><source>Back it up</source><translation>Sichern</translation></message>
    <message><source>Choose Back up the job while it runs.</source><translation>Den Job sichern, während er läuft.</translation></message>
    <message><source>Pause</source><translation>Anhalten</translation></message>
    <message><source>Pause the job</source><translation>Job anhalten</translation></message>
    <message><source>All shards have an interval of %1, so separate intervals save nothing now.</source><translation>Alle Shards haben ein Intervall von %1; getrennte Intervalle sparen daher zurzeit nichts.</translation></message>
    <message><source>The job appears here when a leader is elected</source><translation>Der Job erscheint hier, sobald ein Leader gewählt ist</translation></message>
    <message><source>✕ no leader</source><translation>✕ kein Leader</translation></message>
    <message><source>Files, topics and tables appear here.</source><translation>Hier erscheinen Dateien, Topics und Tabellen.</translation></message>
    <message><source>Foreshard runs SQL on streams, exactly once. It divides a job into shards, forecasts their load, and gives each one the checkpoint interval that it needs to recover in time.</source><translation>Foreshard führt SQL auf Streams aus, genau einmal. Es teilt einen Job in Shards, sagt ihre Last voraus und gibt jedem das Checkpoint-Intervall, das er für eine rechtzeitige Wiederherstellung braucht.</translation></message>
    <message><source>See in a minute why each shard has its own checkpoint interval.</source><translation>In einer Minute sehen, warum jeder Shard sein eigenes Checkpoint-Intervall hat.</translation></message>
    <message><source>Try a sample</source><translation>Beispiel ausprobieren</translation></message>
    <message><source>Sample</source><translation>Beispiel</translation></message>
    <message><source>Sample cluster</source><translation>Beispiel-Cluster</translation></message>
    <message><source>The sample has failed</source><translation>Das Beispiel ist fehlgeschlagen</translation></message>
    <message><source>Show the SQL</source><translation>SQL zeigen</translation></message>
    <message><source>The sample's SQL</source><translation>Das SQL des Beispiels</translation></message>
    <message><source>Busy shards had recent checkpoints, and quiet shards had few rows to replay. The page Checkpoints shows each shard's recovery.</source><translation>Ausgelastete Shards hatten frische Checkpoints, ruhige wenig nachzuspielen. Die Seite Checkpoints zeigt die Wiederherstellung jedes Shards.</translation></message>
    <message><source>4 of 4: Recovered in %1, which misses the target of %2</source><translation>4 von 4: In %1 wiederhergestellt, das Ziel von %2 ist verfehlt</translation></message>
    <message><source>4 of 4: Recovered in %1, within the target of %2</source><translation>4 von 4: In %1 wiederhergestellt, innerhalb des Ziels von %2</translation></message>
    <message><source>The shards load their checkpoints, and replay the rows after them.</source><translation>Die Shards laden ihre Checkpoints und spielen die Zeilen danach nach.</translation></message>
    <message><source>The sale is over, and the lag has gone from %1 to %2. Now kill %3, which has %4. The intervals were chosen so that it recovers within %5.</source><translation>Die Aktion ist vorbei, und der Rückstand ist von %1 auf %2 gewechselt. Beenden Sie jetzt %3 mit %4. Die Intervalle sind so gewählt, dass die Wiederherstellung höchstens %5 dauert.</translation></message>
    <message><source>4 of 4: Recover from a failure</source><translation>4 von 4: Einen Ausfall überstehen</translation></message>
    <message><source>The lag was %1 at its highest, and is now %2.</source><translation>Der Rückstand betrug höchstens %1 und ist jetzt %2.</translation></message>
    <message><source>3 of 4: The shard has moved while the job ran</source><translation>3 von 4: Der Shard ist im laufenden Job umgezogen</translation></message>
    <message><source>3 of 4: The shard is moving while the job runs</source><translation>3 von 4: Der Shard zieht im laufenden Job um</translation></message>
    <message><source>After a failure, a shard replays its rows since its last checkpoint. At this load, even busy %1 can wait %2 and recover within %3.</source><translation>Nach einem Ausfall wiederholt ein Shard seine Zeilen seit dem letzten Checkpoint. Bei dieser Last kann selbst der ausgelastete %1 %2 warten und ist in %3 wiederhergestellt.</translation></message>
    <message><source>The lag is %1.</source><translation>Der Rückstand beträgt %1.</translation></message>
    <message><source>%1 has both busy shops, and the lag is %2. To keep its replay short, %3 takes a checkpoint every %4; quiet shards wait up to %5.</source><translation>%1 hat beide ausgelasteten Shops, und der Rückstand ist %2. Damit das Nachspielen kurz bleibt, schreibt %3 alle %4 einen Checkpoint; ruhige Shards warten bis zu %5.</translation></message>
    <message><source>3 of 4: Drag %1 to another column</source><translation>3 von 4: Ziehen Sie %1 in eine andere Spalte</translation></message>
    <message><source>The shop has announced a sale. More rows take longer to replay, so the interval of %1 has already gone from %2 to %3. Quiet shards still wait up to %4.</source><translation>Der Shop hat eine Aktion angekündigt. Mehr Zeilen brauchen länger zum Nachspielen, daher ist das Intervall von %1 schon von %2 auf %3 gewechselt. Ruhige Shards warten weiter bis zu %4.</translation></message>
    <message><source>2 of 4: A burst is forecast in %1 s</source><translation>2 von 4: In %1 s wird eine Lastspitze erwartet</translation></message>
    <message><source>After a failure, a shard replays its rows since its last checkpoint. To recover within %1, busy %2 takes one every %3. A quiet shard has little to replay, and waits up to %4.</source><translation>Nach einem Ausfall spielt ein Shard seine Zeilen seit dem letzten Checkpoint nach. Um in %1 wiederhergestellt zu sein, schreibt der ausgelastete %2 alle %3 einen. Ein ruhiger Shard hat wenig nachzuspielen und wartet bis zu %4.</translation></message>
    <message><source>1 of 4: Each shard has its own checkpoint interval</source><translation>1 von 4: Jeder Shard hat sein eigenes Checkpoint-Intervall</translation></message>
    <message><source>No more orders arrive. Play it again, or write a job of your own.</source><translation>Es kommen keine Bestellungen mehr. Spielen Sie es erneut ab, oder schreiben Sie einen eigenen Job.</translation></message>
    <message><source>The sample has ended</source><translation>Das Beispiel ist zu Ende</translation></message>
    <message><source>A SQL job scores generated orders for fraud, shop by shop. Two shops have nearly all orders.</source><translation>Ein SQL-Job prüft erzeugte Bestellungen je Shop auf Betrug. Zwei Shops haben fast alle Bestellungen.</translation></message>
    <message><source>Starting the sample</source><translation>Das Beispiel startet</translation></message>
    <message><source>Share of load</source><translation>Anteil der Last</translation></message>
    <message><source>%1 shards of stage %2 on %3, with %4 of the load. Select to unfold</source><translation>%1 Shards der Stufe %2 auf %3, mit %4 der Last. Zum Aufklappen auswählen</translation></message>
    <message><source>Read/s</source><translation>Gelesen/s</translation></message>
    <message><source>%1 machines</source><translation>%1 Maschinen</translation></message>
    <message><source>1 machine</source><translation>1 Maschine</translation></message>
    <message><source>Load, in %</source><translation>Last, in %</translation></message>
    <message><source>Load of the job, %</source><translation>Last des Jobs, %</translation></message>
    <message><source>Shown in the chart</source><translation>Im Diagramm gezeigt</translation></message>
    <message><source>Load and capacity</source><translation>Last und Kapazität</translation></message>
    <message><source>Maximum</source><translation>Maximum</translation></message>
    <message><source>Minimum</source><translation>Minimum</translation></message>
    <message><source>Time to start one</source><translation>Startdauer</translation></message>
    <message><source>Wanted</source><translation>Gewünscht</translation></message>
    <message><source>Draining</source><translation>Wird geleert</translation></message>
    <message><source>In service</source><translation>In Betrieb</translation></message>
    <message><source>Move the selected shards; with Shift, add to a draft</source><translation>Die ausgewählten Shards verschieben; mit Umschalt in den Entwurf</translation></message>
    <message><source>Choose a column; Enter moves, Space adds to a draft, Esc cancels</source><translation>Spalte wählen; Eingabe verschiebt, Leertaste ergänzt den Entwurf, Esc bricht ab</translation></message>
    <message><source>The highest load exceeds</source><translation>Die höchste Last übersteigt</translation></message>
    <message><source>Find a command, a shard, a machine, a time or a key</source><translation>Befehl, Shard, Maschine, Zeit oder Schlüssel suchen</translation></message>
    <message><source>Runs on</source><translation>Läuft auf</translation></message>
    <message><source>needs a split</source><translation>muss geteilt werden</translation></message>
    <message><source>%1: drop on a column to move</source><translation>%1: zum Verschieben auf einer Spalte ablegen</translation></message>
    <message><source>balance the load</source><translation>Last ausgleichen</translation></message>
    <message><source>Click a name to see its shards, or drop shards on it</source><translation>Einen Namen anklicken, um seine Shards zu sehen, oder Shards darauf ablegen</translation></message>
    <message><source>All columns</source><translation>Alle Spalten</translation></message>
    <message><source>%1 is down: choose another column</source><translation>%1 ist ausgefallen: eine andere Spalte wählen</translation></message>
    <message><source>Start on: %1</source><translation>Beginnen auf: %1</translation></message>
    <message><source>On: keep a live copy elsewhere</source><translation>An: anderswo eine laufende Kopie halten</translation></message>
    <message><source>draft → %1</source><translation>Entwurf → %1</translation></message>
    <message><source>Drag a card to draft a move; nothing changes until you apply it.</source><translation>Eine Karte ziehen, um einen Umzug zu entwerfen; erst das Anwenden ändert etwas.</translation></message>
    <message><source>Draft a move to</source><translation>Umzug entwerfen nach</translation></message>
    <message><source>Draft a move…</source><translation>Umzug entwerfen…</translation></message>
    <message><source>Balance the load…</source><translation>Last ausgleichen…</translation></message>
    <message><source>Move…</source><translation>Verschieben…</translation></message>
    <message><source>Kill (drill)…</source><translation>Beenden (Übung)…</translation></message>
    <message><source>Cordon or uncordon</source><translation>Sperren oder freigeben</translation></message>
    <message><source>Shard forecast</source><translation>Shard-Prognose</translation></message>
    <message><source>From %1. The job appears here once it responds.</source><translation>Von %1. Der Job erscheint hier, sobald eine Antwort kommt.</translation></message>
    <message><source>parsing</source><translation>Parsen</translation></message>
    <message><source>functions</source><translation>Funktionen</translation></message>
    <message><source>operators</source><translation>Operatoren</translation></message>
    <message><source>lookups</source><translation>Lookups</translation></message>
    <message><source>shuffle</source><translation>Shuffle</translation></message>
    <message><source>spilled state</source><translation>ausgelagerter Zustand</translation></message>
    <message><source>logs and checkpoints</source><translation>Logs und Checkpoints</translation></message>
    <message><source>sinks</source><translation>Senken</translation></message>
    <message><source>coordination</source><translation>Koordination</translation></message>
    <message><source>Show the shard</source><translation>Shard zeigen</translation></message>
    <message><source>Edit line %1…</source><translation>Zeile %1 bearbeiten…</translation></message>
    <message><source>Show the rows</source><translation>Zeilen zeigen</translation></message>
    <message><source>Show the connectors</source><translation>Konnektoren zeigen</translation></message>
    <message><source>Show the forecast</source><translation>Prognose zeigen</translation></message>
    <message><source>Show the jobs</source><translation>Jobs zeigen</translation></message>
    <message><source>Show the shards</source><translation>Shards zeigen</translation></message>
    <message><source>Show the machines and logs</source><translation>Maschinen und Logs zeigen</translation></message>
    <message><source>Busy threads: %2, waiting for a processor: %3. Of that busy time: %1.</source><translation>Beschäftigte Threads: %2, auf einen Prozessor wartend: %3. Von dieser Arbeitszeit: %1.</translation></message>
    <message><source>%1. Effect: %2.</source><translation>%1. Auswirkung: %2.</translation></message>
    <message><source>Incident, resolved after %1, began %2</source><translation>Vorfall, behoben nach %1, Beginn %2</translation></message>
    <message><source>Incident, open for %1, began %2</source><translation>Vorfall, offen seit %1, Beginn %2</translation></message>
    <message><source>1 % of the records take longer than this to reach the sink, or the results if there is no sink.</source><translation>1 % der Datensätze brauchen länger bis zur Senke oder, ohne Senke, bis zu den Ergebnissen.</translation></message>
    <message><source>Set the failed rows aside</source><translation>Fehlerhafte Zeilen zurückstellen</translation></message>
    <message><source>Set aside</source><translation>Zurückstellen</translation></message>
    <message><source>Rejected rows stay out of the results, and failed values become NULL.</source><translation>Abgelehnte Zeilen fehlen in den Ergebnissen, und fehlgeschlagene Werte werden NULL.</translation></message>
    <message><source>Send a test alert</source><translation>Testalarm senden</translation></message>
    <message><source>Whoever receives the alerts is notified.</source><translation>Die Empfänger der Alarme werden benachrichtigt.</translation></message>
    <message><source>Tests the webhook or command of the setting alert-to</source><translation>Testet den Webhook oder Befehl der Einstellung alert-to</translation></message>
    <message><source>Save the status and logs, without secrets or rows</source><translation>Status und Logs speichern, ohne Geheimnisse und Zeilen</translation></message>
    <message><source>JSON (*.json)</source><translation>JSON (*.json)</translation></message>
    <message><source>Save a support bundle…</source><translation>Support-Paket speichern…</translation></message>
    <message><source>● %1 at %2: running</source><translation>● %1 unter %2: läuft</translation></message>
    <message><source>✕ %1 at %2: no contact</source><translation>✕ %1 unter %2: kein Kontakt</translation></message>
    <message><source>The cluster has no leader</source><translation>Der Cluster hat keinen Leader</translation></message>
    <message><source>Machines and incidents</source><translation>Maschinen und Vorfälle</translation></message>
    <message><source>Log of the surviving machine</source><translation>Log der verbliebenen Maschine</translation></message>
    <message><source>The cluster has no leader: as seen by %1</source><translation>Der Cluster hat keinen Leader: aus Sicht von %1</translation></message>
    <message><source>Show the remedy</source><translation>Abhilfe zeigen</translation></message>
    <message><source>%1, but %2</source><translation>%1, aber %2</translation></message>
    <message><source>Notifications fail: %1</source><translation>Benachrichtigungen schlagen fehl: %1</translation></message>
    <message><source>SQL</source><translation>SQL</translation></message>
    <message><source>Maintenance</source><translation>Wartung</translation></message>
    <message><source>Prepare to stop</source><translation>Stopp vorbereiten</translation></message>
    <message><source>Select a machine.</source><translation>Eine Maschine auswählen.</translation></message>
    <message><source>Prepare to stop machine %1</source><translation>Stopp von Maschine %1 vorbereiten</translation></message>
    <message><source>Hand over</source><translation>Übergeben</translation></message>
    <message><source>The other machines take over its leadership and its work. The machine keeps running until you stop it.</source><translation>Die anderen Maschinen übernehmen ihre Führung und ihre Arbeit. Die Maschine läuft weiter, bis sie gestoppt wird.</translation></message>
    <message><source>Machine %1 is handing over…</source><translation>Maschine %1 übergibt…</translation></message>
    <message><source>✓ Machine %1 can be stopped now. Uncordon it after its restart.</source><translation>✓ Maschine %1 kann jetzt gestoppt werden. Nach dem Neustart wieder freigeben.</translation></message>
    <message><source>✕ Machine %1 is not ready: %2</source><translation>✕ Maschine %1 ist nicht bereit: %2</translation></message>
    <message><source>the handover took more than 10 minutes</source><translation>die Übergabe hat länger als 10 Minuten gedauert</translation></message>
    <message><source>It ends at once, as in a crash, and stays down until you start it.</source><translation>Sie endet sofort, wie bei einem Absturz, und bleibt aus, bis sie gestartet wird.</translation></message>
    <message><source>The machine is %1.</source><translation>Die Maschine ist %1.</translation></message>
    <message><source>Warnings</source><translation>Warnungen</translation></message>
    <message><source>Warnings need a connection to a running job of this version.</source><translation>Warnungen brauchen eine Verbindung zu einem laufenden Job dieser Version.</translation></message>
    <message><source>%1, at %2</source><translation>%1, um %2</translation></message>
    <message><source>Peaks</source><translation>Spitzen</translation></message>
    <message><source>Replace</source><translation>Ersetzen</translation></message>
    <message><source>This replaces the cluster's job, and removes these outputs: %1.</source><translation>Dies ersetzt den Job des Clusters und entfernt diese Ausgaben: %1.</translation></message>
    <message><source>%1 has stopped responding</source><translation>%1 antwortet nicht mehr</translation></message>
    <message><source>How long the oldest record has waited for the sink</source><translation>Wie lange der älteste Datensatz auf die Senke wartet</translation></message>
    <message><source>%1; the table shows the %2 of %3 parts with the highest lag</source><translation>%1; die Tabelle zeigt die %2 von %3 Teilen mit dem größten Rückstand</translation></message>
    <message><source>.</source><comment>decimal mark</comment><translation>,</translation></message>
    <message><source>%1 of %2 shards: select another one to see it</source><translation>%1 von %2 Shards: einen anderen auswählen, um ihn zu sehen</translation></message>
    <message><source>%1&#xa;Check that the engine is running and reachable; the console keeps retrying.</source><translation>%1&#xa;Prüfen, ob die Engine läuft und erreichbar ist; die Konsole versucht es weiter.</translation></message>
    <message><source>%1 (read-only)</source><translation>%1 (nur lesen)</translation></message>
    <message><source>%1 - Foreshard</source><translation>%1 - Foreshard</translation></message>
    <message><source>The cluster already runs this job, so nothing would change.</source><translation>Der Cluster führt diesen Job bereits aus; es würde sich nichts ändern.</translation></message>
    <message><source>The cluster starts the job on all its partitions.</source><translation>Der Cluster startet den Job auf allen Partitionen.</translation></message>
    <message><source>All results are kept. The workers restart with the new settings.</source><translation>Alle Ergebnisse bleiben erhalten. Die Worker starten mit den neuen Einstellungen neu.</translation></message>
    <message><source>The changed SQL applies only to new input. The job pauses during the change.</source><translation>Das geänderte SQL gilt nur für neue Eingaben. Der Job pausiert während der Änderung.</translation></message>
    <message><source>Not all outputs and sinks continue: see the plan below.</source><translation>Nicht alle Ausgaben und Senken werden fortgesetzt: siehe den Plan unten.</translation></message>
    <message><source>Unchanged outputs keep their state. The job pauses during the change.</source><translation>Unveränderte Ausgaben behalten ihren Zustand. Der Job pausiert während der Änderung.</translation></message>
    <message><source>All results are computed again from the sources. The current job keeps running until the new one has caught up.</source><translation>Alle Ergebnisse werden aus den Quellen neu berechnet. Der aktuelle Job läuft weiter, bis der neue aufgeholt hat.</translation></message>
    <message><source>That version continues from the savepoint at which it ended, and reads the input that has arrived since. The current job keeps running until it has caught up.</source><translation>Diese Version wird ab ihrem letzten Savepoint fortgesetzt und liest die seither eingetroffenen Eingaben. Der aktuelle Job läuft weiter, bis sie aufgeholt hat.</translation></message>
    <message><source>The job pauses while its state is divided. All results are kept.</source><translation>Der Job pausiert, während sein Zustand aufgeteilt wird. Alle Ergebnisse bleiben erhalten.</translation></message>
    <message><source>Some input may no longer be retained. The new results will not include it.</source><translation>Ein Teil der Eingaben ist womöglich nicht mehr vorhanden. Er fehlt dann in den neuen Ergebnissen.</translation></message>
    <message><source>Enter another number of partitions.</source><translation>Geben Sie eine andere Zahl von Partitionen ein.</translation></message>
    <message><source>Deploy the job</source><translation>Job bereitstellen</translation></message>
    <message><source>Deploy</source><translation>Bereitstellen</translation></message>
    <message><source>Roll back to version %1</source><translation>Auf Version %1 zurückrollen</translation></message>
    <message><source>Roll back</source><translation>Zurückrollen</translation></message>
    <message><source>Roll back…</source><translation>Zurückrollen…</translation></message>
    <message><source>Change the number of partitions</source><translation>Zahl der Partitionen ändern</translation></message>
    <message><source>Repartition</source><translation>Neu partitionieren</translation></message>
    <message><source>Repartition…</source><translation>Neu partitionieren…</translation></message>
    <message><source>Back up the job</source><translation>Job sichern</translation></message>
    <message><source>Back up</source><translation>Sichern</translation></message>
    <message><source>The sources pause briefly. The backup is written to the data directory of one of the machines.</source><translation>Die Quellen pausieren kurz. Die Sicherung wird in das Datenverzeichnis einer der Maschinen geschrieben.</translation></message>
    <message><source>The job stops reading until it is resumed. The machines keep running and serve its results.</source><translation>Der Job liest nicht weiter, bis er fortgesetzt wird. Die Maschinen laufen weiter und liefern seine Ergebnisse.</translation></message>
    <message><source>Resume the job</source><translation>Job fortsetzen</translation></message>
    <message><source>Cancel the change of the job</source><translation>Änderung des Jobs abbrechen</translation></message>
    <message><source>Cancel the change</source><translation>Änderung abbrechen</translation></message>
    <message><source>The job may pause, and its results may be replaced.</source><translation>Der Job kann pausieren, und seine Ergebnisse können ersetzt werden.</translation></message>
    <message><source>Deploying to %1…</source><translation>Bereitstellung auf %1…</translation></message>
    <message><source>Changed SQL:</source><translation>Geändertes SQL:</translation></message>
    <message><source>Change the job</source><translation>Job ändern</translation></message>
    <message><source>In progress: %1</source><translation>Läuft: %1</translation></message>
    <message><source>Not completed: %1</source><translation>Nicht abgeschlossen: %1</translation></message>
    <message><source>State of the change</source><translation>Stand der Änderung</translation></message>
    <message><source>Warning</source><translation>Warnung</translation></message>
    <message><source>Progress of the change</source><translation>Fortschritt der Änderung</translation></message>
    <message><source>Plan of the change</source><translation>Plan der Änderung</translation></message>
    <message><source>Apply only to new input, and keep the earlier results</source><translation>Nur auf neue Eingaben anwenden und die bisherigen Ergebnisse behalten</translation></message>
    <message><source>The job cannot be changed in this way.</source><translation>Der Job lässt sich so nicht ändern.</translation></message>
    <message><source>Try without the savepoint</source><translation>Ohne den Savepoint versuchen</translation></message>
    <message><source>Hide</source><translation>Ausblenden</translation></message>
    <message><source>The cluster is checking the change…</source><translation>Der Cluster prüft die Änderung…</translation></message>
    <message><source>This replaces version %1, which is newer than the one that you opened.</source><translation>Dies ersetzt Version %1, die neuer ist als die von Ihnen geöffnete.</translation></message>
    <message><source>Waiting for the cluster…</source><translation>Warten auf den Cluster…</translation></message>
    <message><source>Waiting for the cluster to switch…</source><translation>Warten auf das Umschalten des Clusters…</translation></message>
    <message><source>The change was not completed.</source><translation>Die Änderung wurde nicht abgeschlossen.</translation></message>
    <message><source>This cluster has no job yet. Its machines are on the Cluster page.</source><translation>Dieser Cluster hat noch keinen Job. Seine Maschinen stehen auf der Seite Cluster.</translation></message>
    <message><source>Write a job</source><translation>Job schreiben</translation></message>
    <message><source>Write a job…</source><translation>Job schreiben…</translation></message>
    <message><source>Versions are kept for clusters, and for jobs that this console has started.</source><translation>Versionen gibt es für Cluster und für Jobs, die diese Konsole gestartet hat.</translation></message>
    <message><source>Versions</source><translation>Versionen</translation></message>
    <message><source>Edit this version…</source><translation>Diese Version bearbeiten…</translation></message>
    <message><source>Definition of the version</source><translation>Definition der Version</translation></message>
    <message><source>%1 (current)</source><translation>%1 (aktuell)</translation></message>
    <message><source>Version %1</source><translation>Version %1</translation></message>
    <message><source>Version %1, compared with version %2</source><translation>Version %1 im Vergleich zu Version %2</translation></message>
    <message><source>Returns the job to the selected earlier version</source><translation>Setzt den Job auf die gewählte frühere Version zurück</translation></message>
    <message><source>This version is defined by flags, which only the machines store.</source><translation>Diese Version ist durch Optionen definiert, die nur die Maschinen speichern.</translation></message>
    <message><source>Versions and rollback</source><translation>Versionen und Zurückrollen</translation></message>
    <message><source>Repartition the job…</source><translation>Job neu partitionieren…</translation></message>
    <message><source>Edit and deploy the job…</source><translation>Job bearbeiten und bereitstellen…</translation></message>
    <message><source>Write and deploy a job…</source><translation>Job schreiben und bereitstellen…</translation></message>
    <message><source>This job is defined by flags. Change it with foreshard cluster settings.</source><translation>Dieser Job ist durch Optionen definiert. Ändern Sie ihn mit foreshard cluster settings.</translation></message>
    <message><source>The engine was killed, and is being restarted.</source><translation>Die Engine wurde beendet und wird neu gestartet.</translation></message>
    <message><source>The engine was killed, and was restarted automatically. Restarts: %1</source><translation>Die Engine wurde beendet und automatisch neu gestartet. Neustarts: %1</translation></message>
    <message><source>The job is paused, and reads no input.</source><translation>Der Job ist angehalten und liest keine Eingaben.</translation></message>
    <message><source>%1 ago</source><translation>vor %1</translation></message>
    <message><source>%1 at %2 UTC: %3</source><translation>%1 um %2 UTC: %3</translation></message>
    <message><source>%1 is catching up</source><translation>%1 holt auf</translation></message>
    <message><source>%1 checkpoints</source><translation>%1 Checkpoints</translation></message>
    <message><source>%1 checkpoints retained</source><translation>%1 Checkpoints vorhanden</translation></message>
    <message><source>%1, %2 alerts</source><translation>%1, %2 Alarme</translation></message>
    <message><source>%1, 1 alert</source><translation>%1, 1 Alarm</translation></message>
    <message><source>%1 does not exist</source><translation>%1 gibt es nicht</translation></message>
    <message><source>%1 events</source><translation>%1 Ereignisse</translation></message>
    <message><source>%1   (currently unavailable)</source><translation>%1   (jetzt nicht möglich)</translation></message>
    <message><source>%1 failed; its shards recovered in %2</source><translation>%1 fiel aus; seine Shards waren nach %2 wiederhergestellt</translation></message>
    <message><source>%1 failed</source><translation>%1 fiel aus</translation></message>
    <message><source>%1 frames LOST</source><translation>%1 Frames VERLOREN</translation></message>
    <message><source>%1 from %2</source><translation>%1 ab %2</translation></message>
    <message><source>%1 in size, %2 in time</source><translation>Größe %1, Dauer %2</translation></message>
    <message><source>%1 into %2</source><translation>%1 in %2</translation></message>
    <message><source>%1 is %2</source><translation>%1 %2</translation></message>
    <message><source>%1 is down</source><translation>%1 ist ausgefallen</translation></message>
    <message><source>%1 lines were rejected. First: %2. Latest: %3.</source><translation>%1 Zeilen wurden abgewiesen. Die erste: %2. Die neueste: %3.</translation></message>
    <message><source>%1 maybe</source><translation>%1 vielleicht</translation></message>
    <message><source>%1 members, %2 voting: an entry is committed when %3 of them have stored it, so %4 may fail.</source><translation>%1 Mitglieder, %2 stimmen ab: ein Eintrag gilt, wenn %3 ihn haben; %4 dürfen ausfallen.</translation></message>
    <message><source>1 move</source><translation>1 Umzug</translation></message>
    <message><source>%1 moves</source><translation>%1 Umzüge</translation></message>
    <message><source>%1 moves done</source><translation>%1 Umzüge</translation></message>
    <message><source>%1 moves from %2 to %3</source><translation>%1 zieht um: %2 → %3</translation></message>
    <message><source>%1 new</source><translation>%1 neu</translation></message>
    <message><source>1 node up</source><translation>1 Knoten läuft</translation></message>
    <message><source>%1 nodes are down</source><translation>%1 Knoten sind ausgefallen</translation></message>
    <message><source>%1 nodes up</source><translation>%1 Knoten laufen</translation></message>
    <message><source>%1 of %2</source><translation>%1 von %2</translation></message>
    <message><source>%1 of %2 events</source><translation>%1 von %2 Ereignissen</translation></message>
    <message><source>%1 of %2 shards</source><translation>%1 von %2 Shards</translation></message>
    <message><source>%1 of %2 steps done</source><translation>%1 von %2 Schritten fertig</translation></message>
    <message><source>%1 of %2%3</source><translation>%1 von %2%3</translation></message>
    <message><source>%1 of disk space left</source><translation>noch %1 Platz auf der Platte</translation></message>
    <message><source>%1 on %2, %3, load %4, checkpoint every %5, %6</source><translation>%1 auf %2, %3, Last %4, ein Checkpoint alle %5, %6</translation></message>
    <message><source>%1 read</source><translation>%1 gelesen</translation></message>
    <message><source>%1 rec</source><translation>%1 Rec</translation></message>
    <message><source>%1 records</source><translation>%1 Records</translation></message>
    <message><source>%1 records applied</source><translation>%1 Records angewendet</translation></message>
    <message><source>%1 records at the next start</source><translation>%1 Records beim nächsten Start</translation></message>
    <message><source>%1 records if it failed now</source><translation>%1 Records, fiele er jetzt aus</translation></message>
    <message><source>%1 segments checked, %2 candidates</source><translation>%1 Segmente geprüft, %2 Kandidaten</translation></message>
    <message><source>1 shard</source><translation>1 Shard</translation></message>
    <message><source>1 high-load shard</source><translation>1 Shard mit hoher Last</translation></message>
    <message><source>%1 shards</source><translation>%1 Shards</translation></message>
    <message><source>%1 shards are not live</source><translation>%1 Shards nicht aktiv</translation></message>
    <message><source>%1 shards since %2 UTC. Use the arrow keys to select a cell.</source><translation>%1 Shards ab %2 UTC. Die Pfeiltasten gehen durch die Zellen.</translation></message>
    <message><source>%1 high-load shards</source><translation>%1 Shards mit hoher Last</translation></message>
    <message><source>%1 shards on %2 nodes, intervals %3</source><translation>%1 Shards auf %2 Knoten, Intervalle %3</translation></message>
    <message><source>%1 shards on %2 nodes; data directory: %3</source><translation>%1 Shards auf %2 Knoten; Datenverzeichnis: %3</translation></message>
    <message><source>%1 shards, %2 checkpoints from %3 to %4 UTC. Show as table lists them.</source><translation>%1 Shards, %2 Checkpoints von %3 bis %4 UTC. „Als Tabelle“ listet sie auf.</translation></message>
    <message><source>%1 since start-up</source><translation>%1 seit diesem Start</translation></message>
    <message><source>1 slot</source><translation>1 Slot</translation></message>
    <message><source>%1 slots</source><translation>%1 Slots</translation></message>
    <message><source>1 step</source><translation>1 Schritt</translation></message>
    <message><source>%1 steps</source><translation>%1 Schritte</translation></message>
    <message><source>%1 is taking over</source><translation>%1 übernimmt</translation></message>
    <message><source>%1 to %2</source><translation>%1 bis %2</translation></message>
    <message><source>%1 UTC</source><translation>%1 UTC</translation></message>
    <message><source>%1 was not found: %2. It may be older than the retained records.</source><translation>%1 nicht gefunden: %2. Vielleicht ist es älter als die aufbewahrten Records.</translation></message>
    <message><source>%1, %2 checkpoint %3&#xa;%4, %5 keys&#xa;snapshot %6, store %7&#xa;%8</source><translation>%1, Checkpoint %3 (%2)&#xa;%4, %5 Schlüssel&#xa;Snapshot %6, Speichern %7&#xa;%8</translation></message>
    <message><source>%1, %2 of them full</source><translation>%1, davon %2 volle</translation></message>
    <message><source>%1, all its shards</source><translation>%1, alle seine Shards</translation></message>
    <message><source>%1, from proposal %2</source><translation>%1, aus Vorschlag %2</translation></message>
    <message><source>%1, index %2</source><translation>%1, Index %2</translation></message>
    <message><source>%1, load %2, forecast %3, cpu %4</source><translation>%1, Last %2, Prognose %3, CPU %4</translation></message>
    <message><source>17, high, node 2, moving, pinned or a key; all words must match</source><translation>17, hoch, Knoten 2, zieht um, fixiert, ein Schlüssel: alle Wörter müssen passen</translation></message>
    <message><source>%1: %2 has its state</source><translation>%1: %2 hat seinen Zustand</translation></message>
    <message><source>%1: %2 on %3</source><translation>%1: %2 auf %3</translation></message>
    <message><source>%1, in frames: %2 verified, %3 maybe</source><translation>%1, in Frames: %2 geprüft, %3 vielleicht</translation></message>
    <message><source>%1: %2 verified, %3 maybe</source><translation>%1: %2 geprüft, %3 vielleicht</translation></message>
    <message><source>%1: searching…</source><translation>%1: Suche läuft…</translation></message>
    <message><source>%1: no reply in %2 s: the engine may be busy reading segments: try again.</source><translation>%1: keine Antwort in %2 s: vielleicht liest die Engine noch Segmente: noch einmal versuchen.</translation></message>
    <message><source>%1: none</source><translation>%1: keine</translation></message>
    <message><source>%1: standby %2</source><translation>%1: Standby %2</translation></message>
    <message><source>%1: the connection to the engine was lost: search again once it reconnects.</source><translation>%1: die Verbindung zur Engine ging verloren: danach noch einmal suchen.</translation></message>
    <message><source>Wait, p99</source><translation>Wartezeit, p99</translation></message>
    <message><source>Click to open or close the list</source><translation>Ein Klick öffnet die Liste, ein zweiter schließt sie</translation></message>
    <message><source>Files, partitions or producers of the source</source><translation>Dateien, Partitionen oder Produzenten der Quelle</translation></message>
    <message><source>First and latest</source><translation>Erste und neueste</translation></message>
    <message><source>Part</source><translation>Teil</translation></message>
    <message><source>Pattern</source><translation>Muster</translation></message>
    <message><source>Position</source><translation>Position</translation></message>
    <message><source>Unread</source><translation>Noch zu lesen</translation></message>
    <message><source>Text</source><translation>Text</translation></message>
    <message><source>a full lane is %1 records</source><translation>eine volle Bahn sind %1 Records</translation></message>
    <message><source>each mark is a change of owner</source><translation>ein Strich ist ein Wechsel des Besitzers</translation></message>
    <message><source>a node failed; %1 recovered in %2</source><translation>ein Knoten fiel aus; %1 war nach %2 zurück</translation></message>
    <message><source>The next burst will overload this node and delay records. Move or split one of its shards.</source><translation>Die nächste Lastspitze überlastet diesen Knoten und verzögert Records. Einen seiner Shards verschieben oder teilen.</translation></message>
    <message><source>Showing the past: changes are disabled.   Arrows: select</source><translation>Die Vergangenheit wird gezeigt: keine Änderungen möglich.   Pfeile: auswählen</translation></message>
    <message><source>Cost per record</source><translation>Kosten je Record</translation></message>
    <message><source>Step one or ten seconds back or forward</source><translation>Eine Sekunde oder zehn zurück und vor</translation></message>
    <message><source>can be resumed</source><translation>fortsetzbar</translation></message>
    <message><source>recovers at the next start</source><translation>Wiederherstellung beim nächsten Start</translation></message>
    <message><source>About Foreshard</source><translation>Über Foreshard</translation></message>
    <message><source>Accept</source><translation>Annehmen</translation></message>
    <message><source>Accept proposal %1</source><translation>Vorschlag %1 annehmen</translation></message>
    <message><source>Acknowledge</source><translation>Quittieren</translation></message>
    <message><source>, acknowledged</source><translation>, quittiert</translation></message>
    <message><source>Actor</source><translation>Von</translation></message>
    <message><source>automatic</source><translation>automatisch</translation></message>
    <message><source>Actual</source><translation>Ist</translation></message>
    <message><source>Custom</source><translation>Benutzerdefiniert</translation></message>
    <message><source>Close one of several clusters</source><translation>Einen von mehreren Clustern schließen</translation></message>
    <message><source>Ctrl+Tab</source><translation>Strg+Tab</translation></message>
    <message><source>Ctrl+W</source><translation>Strg+W</translation></message>
    <message><source>Metrics are available from %1 to %2.</source><translation>Kennzahlen liegen von %1 bis %2 vor.</translation></message>
    <message><source>The end is before the start.</source><translation>Das Ende liegt vor dem Anfang.</translation></message>
    <message><source>Its node, %1, is down. Its records wait in the buffer box until the shard is restored; none are lost.</source><translation>Sein Knoten, %1, ist ausgefallen. Seine Records warten in der Pufferbox, bis der Shard wiederhergestellt ist; keiner geht verloren.</translation></message>
    <message><source>Last 24 hours</source><translation>Letzte 24 Stunden</translation></message>
    <message><source>Last hour</source><translation>Letzte Stunde</translation></message>
    <message><source>Later rows are omitted: choose a shorter time range.</source><translation>Spätere Zeilen fehlen: einen kürzeren Zeitraum wählen.</translation></message>
    <message><source>started at %1, next %2</source><translation>begonnen bei %1, nächster %2</translation></message>
    <message><source>blank line, comment or position marker</source><translation>Leerzeile, Kommentar oder Positionsmarke</translation></message>
    <message><source>line %1</source><translation>Zeile %1</translation></message>
    <message><source>low but uneven load</source><translation>Last gering, aber ungleich</translation></message>
    <message><source>No incidents were recorded.</source><translation>Keine Vorfälle aufgezeichnet.</translation></message>
    <message><source>Records since each shard's checkpoint</source><translation>Records seit dem Checkpoint, je Shard</translation></message>
    <message><source>Report of a time range</source><translation>Bericht über einen Zeitraum</translation></message>
    <message><source>Create a report…</source><translation>Bericht über einen Zeitraum…</translation></message>
    <message><source>Save the report…</source><translation>Bericht speichern…</translation></message>
    <message><source>Next cluster; with Shift, the previous one</source><translation>Nächster Cluster; mit Umschalt der vorige</translation></message>
    <message><source>Time range</source><translation>Zeitraum</translation></message>
    <message><source>%1 (operator)</source><translation>%1 (Operator)</translation></message>
    <message><source>%1 (viewer)</source><translation>%1 (Betrachter)</translation></message>
    <message><source>A machine's address from "foreshard cluster status" needs an invitation: create one with "foreshard cluster invite".</source><translation>Die Adresse einer Maschine aus „foreshard cluster status“ braucht eine Einladung: mit „foreshard cluster invite“ erstellen.</translation></message>
    <message><source>A name has up to 32 letters, digits, hyphens and underscores.</source><translation>Ein Name hat bis zu 32 Buchstaben, Ziffern, Binde- und Unterstriche.</translation></message>
    <message><source>Address of this computer</source><translation>Adresse dieses Rechners</translation></message>
    <message><source>An invitation connects a console to all machines of this cluster.</source><translation>Eine Einladung verbindet eine Konsole mit allen Maschinen dieses Clusters.</translation></message>
    <message><source>Broker</source><translation>Broker</translation></message>
    <message><source>CPU %1 of %2 %, memory %3 of %4, disk %5 free of %6.</source><translation>CPU %1 von %2 %, Speicher %3 von %4, Platte %5 frei von %6.</translation></message>
    <message><source>Checkpoint storage</source><translation>Checkpoint-Speicher</translation></message>
    <message><source>Job v%1</source><translation>Job v%1</translation></message>
    <message><source>Anyone who has the invitation can connect until you revoke it.</source><translation>Wer die Einladung hat, kann sich bis zum Widerruf verbinden.</translation></message>
    <message><source>Backups and your own files stay, as do sources, sinks, machines on other computers and streams in your own broker.</source><translation>Sicherungen und eigene Dateien bleiben, ebenso Quellen, Senken, Maschinen auf anderen Rechnern und Streams im eigenen Broker.</translation></message>
    <message><source>Its machines on this computer stop. The job, its state and its results are deleted from %1. This cannot be undone.</source><translation>Seine Maschinen auf diesem Rechner stoppen. Der Job, sein Zustand und seine Ergebnisse werden aus %1 gelöscht. Das lässt sich nicht rückgängig machen.</translation></message>
    <message><source>The folder %1 already exists. Choose another name.</source><translation>Den Ordner %1 gibt es schon. Einen anderen Namen wählen.</translation></message>
    <message><source>Cluster name</source><translation>Name des Clusters</translation></message>
    <message><source>Clusters</source><translation>Cluster</translation></message>
    <message><source>Confirm the change in the main window.</source><translation>Die Änderung im Hauptfenster bestätigen.</translation></message>
    <message><source>Connecting…</source><translation>Verbindet…</translation></message>
    <message><source>Machines: %1</source><translation>Maschinen: %1</translation></message>
    <message><source>The job is not running</source><translation>Der Job läuft nicht</translation></message>
    <message><source>Version %1.</source><translation>Version %1.</translation></message>
    <message><source>Connections</source><translation>Verbindungen</translation></message>
    <message><source>Connect…</source><translation>Verbinden…</translation></message>
    <message><source>Consoles that use it are disconnected.</source><translation>Konsolen, die sie verwenden, werden getrennt.</translation></message>
    <message><source>Copy invitation</source><translation>Einladung kopieren</translation></message>
    <message><source>Copy the invitation now: it is not stored. It is a secret, and is valid until you revoke it.</source><translation>Die Einladung jetzt kopieren: Sie wird nicht gespeichert. Sie ist geheim und gilt bis zum Widerruf.</translation></message>
    <message><source>Create</source><translation>Erstellen</translation></message>
    <message><source>Create invitation</source><translation>Einladung erstellen</translation></message>
    <message><source>Delete the cluster %1</source><translation>Cluster %1 löschen</translation></message>
    <message><source>Delete the cluster…</source><translation>Cluster löschen…</translation></message>
    <message><source>Deleting…</source><translation>Wird gelöscht…</translation></message>
    <message><source>Directories</source><translation>Verzeichnisse</translation></message>
    <message><source>Disk free</source><translation>Platte frei</translation></message>
    <message><source>Each machine is a process, and keeps running after you quit the console. Three machines survive the loss of one.</source><translation>Jede Maschine ist ein Prozess und läuft nach dem Beenden der Konsole weiter. Drei Maschinen überstehen den Ausfall von einer.</translation></message>
    <message><source>Enter a name for the cluster.</source><translation>Einen Namen für den Cluster eingeben.</translation></message>
    <message><source>Enter the address of this computer and that of the broker.</source><translation>Die Adresse dieses Rechners und die des Brokers eingeben.</translation></message>
    <message><source>Filter the log</source><translation>Log filtern</translation></message>
    <message><source>For tcp: a folder from foreshard keys new</source><translation>Für tcp: ein Ordner von foreshard keys new</translation></message>
    <message><source>Invitation</source><translation>Einladung</translation></message>
    <message><source>Invitations</source><translation>Einladungen</translation></message>
    <message><source>Invite</source><translation>Einladen</translation></message>
    <message><source>Invite %1 as a viewer</source><translation>%1 als Betrachter einladen</translation></message>
    <message><source>Invite %1 as an operator</source><translation>%1 als Operator einladen</translation></message>
    <message><source>Invited person</source><translation>Eingeladene Person</translation></message>
    <message><source>Invite…</source><translation>Einladen…</translation></message>
    <message><source>Its invitation is deleted from this computer, but is not revoked.</source><translation>Ihre Einladung wird von diesem Rechner gelöscht, aber nicht widerrufen.</translation></message>
    <message><source>Its machines on this computer stop. The job and its state are kept, and continue at the next start.</source><translation>Seine Maschinen auf diesem Rechner stoppen. Der Job und sein Zustand bleiben erhalten und werden beim nächsten Start fortgesetzt.</translation></message>
    <message><source>Jobs</source><translation>Jobs</translation></message>
    <message><source>Key folder</source><translation>Schlüsselordner</translation></message>
    <message><source>Kill</source><translation>Hart beenden</translation></message>
    <message><source>Kill machine %1</source><translation>Maschine %1 hart beenden</translation></message>
    <message><source>Kill the machine</source><translation>Maschine hart beenden</translation></message>
    <message><source>Lag: %1</source><translation>Rückstand: %1</translation></message>
    <message><source>Log</source><translation>Log</translation></message>
    <message><source>Log of %1</source><translation>Log von %1</translation></message>
    <message><source>Machines running: %1 of %2</source><translation>Laufende Maschinen: %1 von %2</translation></message>
    <message><source>Machines started</source><translation>Gestartete Maschinen</translation></message>
    <message><source>Needed with Kafka: s3:URL or dir:/shared/path</source><translation>Mit Kafka nötig: s3:URL oder dir:/gemeinsamer/pfad</translation></message>
    <message><source>New cluster</source><translation>Neuer Cluster</translation></message>
    <message><source>New cluster…</source><translation>Neuer Cluster…</translation></message>
    <message><source>New or open</source><translation>Neu oder öffnen</translation></message>
    <message><source>No line matches the filter.</source><translation>Keine Zeile passt zum Filter.</translation></message>
    <message><source>Nothing listens at this address. Check the address, the firewall, and that the engine is running.</source><translation>An dieser Adresse nimmt nichts Verbindungen an. Adresse und Firewall prüfen, und ob die Engine läuft.</translation></message>
    <message><source>On several computers</source><translation>Auf mehreren Rechnern</translation></message>
    <message><source>On this computer</source><translation>Auf diesem Rechner</translation></message>
    <message><source>Operator: also makes changes, reads logs and invites</source><translation>Operator: darf auch ändern, Logs lesen und einladen</translation></message>
    <message><source>Other users could read a password in an address. Put the login into a settings file on each computer.</source><translation>Andere Benutzer könnten ein Passwort in einer Adresse lesen. Die Anmeldedaten auf jedem Rechner in eine Einstellungsdatei schreiben.</translation></message>
    <message><source>Paste an invitation, or enter an address below</source><translation>Einladung einfügen oder unten eine Adresse eingeben</translation></message>
    <message><source>Paste an invitation, or enter the address of an engine.</source><translation>Eine Einladung einfügen oder die Adresse einer Engine eingeben.</translation></message>
    <message><source>Process</source><translation>Prozess</translation></message>
    <message><source>Quit, and stop the jobs that run in the console (%1)</source><translation>Beenden und die Jobs stoppen, die in der Konsole laufen (%1)</translation></message>
    <message><source>Remove the connection %1</source><translation>Verbindung %1 entfernen</translation></message>
    <message><source>Revoke</source><translation>Widerrufen</translation></message>
    <message><source>Revoke the invitation of %1</source><translation>Einladung von %1 widerrufen</translation></message>
    <message><source>SQL workbench</source><translation>SQL-Workbench</translation></message>
    <message><source>Select a machine on this computer.</source><translation>Eine Maschine auf diesem Rechner auswählen.</translation></message>
    <message><source>Select a machine, and run its command on its computer. To choose its address, first set ADDRESS=HOST:PORT there. The token is a secret and is valid for 24 hours.</source><translation>Eine Maschine auswählen und ihren Befehl auf ihrem Rechner ausführen. Für eine bestimmte Adresse dort zuerst ADDRESS=HOST:PORT setzen. Das Token ist geheim und gilt 24 Stunden.</translation></message>
    <message><source>Show the log</source><translation>Log anzeigen</translation></message>
    <message><source>Something listens at this address, but it is frozen or is not Foreshard. Check the port and the process.</source><translation>An dieser Adresse läuft ein Programm, aber es hängt oder ist nicht Foreshard. Port und Prozess prüfen.</translation></message>
    <message><source>Start machine %1</source><translation>Maschine %1 starten</translation></message>
    <message><source>Start machines on this computer or on several, and deploy a job to them.</source><translation>Maschinen auf diesem oder mehreren Rechnern starten und einen Job darauf bereitstellen.</translation></message>
    <message><source>Start the cluster</source><translation>Cluster starten</translation></message>
    <message><source>Start the cluster %1</source><translation>Cluster %1 starten</translation></message>
    <message><source>Start the machine</source><translation>Maschine starten</translation></message>
    <message><source>Starting machine %1 of %2…</source><translation>Maschine %1 von %2 startet…</translation></message>
    <message><source>Starting…</source><translation>Startet…</translation></message>
    <message><source>Stop the cluster %1</source><translation>Cluster %1 stoppen</translation></message>
    <message><source>Stop the cluster…</source><translation>Cluster stoppen…</translation></message>
    <message><source>Stopping…</source><translation>Stoppt…</translation></message>
    <message><source>The cluster %1 is running, and has no job yet.</source><translation>Der Cluster %1 läuft und hat noch keinen Job.</translation></message>
    <message><source>The cluster is stopped</source><translation>Der Cluster ist gestoppt</translation></message>
    <message><source>The engine accepts the connection, but has no leader or is busy. In a cluster, start a majority of the control machines.</source><translation>Die Engine nimmt die Verbindung an, hat aber keinen Leader oder ist ausgelastet. In einem Cluster die Mehrheit der Control-Maschinen starten.</translation></message>
    <message><source>The engine does not accept this key, or has another key than the key folder expects.</source><translation>Die Engine akzeptiert diesen Schlüssel nicht oder hat einen anderen, als der Schlüsselordner erwartet.</translation></message>
    <message><source>The first machine runs on this computer. You then get a command for each of the others. All of them must reach this address and the broker, which stores the partition logs.</source><translation>Die erste Maschine läuft auf diesem Rechner. Für jede weitere gibt es danach einen Befehl. Alle müssen diese Adresse und den Broker erreichen, der die Partitionslogs speichert.</translation></message>
    <message><source>The log is empty.</source><translation>Das Log ist leer.</translation></message>
    <message><source>The log needs a connection to a running engine of this version.</source><translation>Das Log braucht eine Verbindung zu einer laufenden Engine dieser Version.</translation></message>
    <message><source>The machines are reachable, but do not respond: the invitation was revoked, or the cluster has no leader. Ask an operator.</source><translation>Die Maschinen sind erreichbar, antworten aber nicht: Die Einladung wurde widerrufen, oder der Cluster hat keinen Leader. Einen Operator fragen.</translation></message>
    <message><source>The machines have loopback addresses, so it works only on their computer.</source><translation>Die Maschinen haben Loopback-Adressen, daher funktioniert sie nur auf deren Rechner.</translation></message>
    <message><source>The name in the audit log</source><translation>Der Name im Audit-Log</translation></message>
    <message><source>They keep their results and can be resumed.</source><translation>Sie behalten ihre Ergebnisse und lassen sich fortsetzen.</translation></message>
    <message><source>This address needs a key. For an engine's --listen address, choose a key folder.</source><translation>Diese Adresse braucht einen Schlüssel. Für die --listen-Adresse einer Engine einen Schlüsselordner wählen.</translation></message>
    <message><source>This key folder holds an invitation, which sets the addresses. Paste a new invitation, or choose another key folder.</source><translation>Dieser Schlüsselordner enthält eine Einladung, die die Adressen vorgibt. Eine neue Einladung einfügen oder einen anderen Ordner wählen.</translation></message>
    <message><source>This machine is not running.</source><translation>Diese Maschine läuft nicht.</translation></message>
    <message><source>This machine is running.</source><translation>Diese Maschine läuft.</translation></message>
    <message><source>Usage</source><translation>Auslastung</translation></message>
    <message><source>Valid invitations</source><translation>Gültige Einladungen</translation></message>
    <message><source>Viewer: sees metrics, records and results</source><translation>Betrachter: sieht Metriken, Records und Ergebnisse</translation></message>
    <message><source>Wait until the last action has finished.</source><translation>Warten, bis die letzte Aktion abgeschlossen ist.</translation></message>
    <message><source>Waiting until the cluster is ready…</source><translation>Wartet, bis der Cluster bereit ist…</translation></message>
    <message><source>Welcome to Foreshard</source><translation>Willkommen bei Foreshard</translation></message>
    <message><source>Write SQL over files, Kafka, NATS or PostgreSQL.</source><translation>SQL über Dateien, Kafka, NATS oder PostgreSQL schreiben.</translation></message>
    <message><source>Write its job</source><translation>Seinen Job schreiben</translation></message>
    <message><source>nats://a:4222,nats://b:4222 or kafka:a:9092</source><translation>nats://a:4222,nats://b:4222 oder kafka:a:9092</translation></message>
    <message><source>◌ %1 has joined, but is not running yet</source><translation>◌ %1 ist beigetreten, läuft aber noch nicht</translation></message>
    <message><source>◌ Waiting for %1</source><translation>◌ Wartet auf %1</translation></message>
    <message><source>✓ %1 is running on %2</source><translation>✓ %1 läuft auf %2</translation></message>
    <message><source>✓ The cluster responds. Machines: %1.</source><translation>✓ Der Cluster antwortet. Maschinen: %1.</translation></message>
    <message><source>✓ The engine responds.</source><translation>✓ Die Engine antwortet.</translation></message>
    <message><source>Owner of each shard over time</source><translation>Besitzer jedes Shards im Zeitverlauf</translation></message>
    <message><source>— actual %1</source><translation>— Ist %1</translation></message>
    <message><source>Compared with %1</source><translation>Gegenüber %1</translation></message>
    <message><source>Alerts</source><translation>Alarme</translation></message>
    <message><source>■ recording</source><translation>■ Aufzeichnung</translation></message>
    <message><source>▲ Alerts %1</source><translation>▲ Alarme %1</translation></message>
    <message><source>Alerts, tasks, audit, events</source><translation>Alarme, Aufgaben, Audit, Ereignisse</translation></message>
    <message><source>all records are applied</source><translation>alle Records sind angewendet</translation></message>
    <message><source>All severities</source><translation>Alle</translation></message>
    <message><source>caught up</source><translation>kein Rückstand</translation></message>
    <message><source>Rewinds all pages to the time of this checkpoint</source><translation>Setzt alle Seiten auf den Zeitpunkt dieses Checkpoints</translation></message>
    <message><source>already on %1</source><translation>schon auf %1</translation></message>
    <message><source>An engine is running on this directory. These are its files at %1.</source><translation>Auf diesem Verzeichnis läuft eine Engine. Dies sind ihre Dateien um %1.</translation></message>
    <message><source>An offset is a whole number, starting at 0</source><translation>Ein Offset ist eine ganze Zahl ab 0</translation></message>
    <message><source>Delivery</source><translation>Zustellung</translation></message>
    <message><source>and %1 more</source><translation>und %1 weitere</translation></message>
    <message><source>and %1 more shards, see the table</source><translation>und %1 weitere Shards, siehe Tabelle</translation></message>
    <message><source>Alternative to proposal %1</source><translation>Alternative zu Vorschlag %1</translation></message>
    <message><source>no limit</source><translation>keine Grenze</translation></message>
    <message><source>Applied</source><translation>Angewendet</translation></message>
    <message><source>applied at index %1</source><translation>angewendet bei Index %1</translation></message>
    <message><source>Applied index</source><translation>Angewendet</translation></message>
    <message><source>applied; current owner: %1</source><translation>angewendet, jetzt bei %1</translation></message>
    <message><source>Input rate</source><translation>Eingang</translation></message>
    <message><source>Arrows</source><translation>Pfeile</translation></message>
    <message><source>Arrows, Enter</source><translation>Pfeile, Enter</translation></message>
    <message><source>unchanged</source><translation>unverändert</translation></message>
    <message><source>Unlimited</source><translation>Unbegrenzt</translation></message>
    <message><source>as of %1 UTC</source><translation>Stand von %1 UTC</translation></message>
    <message><source>as recorded</source><translation>wie aufgezeichnet</translation></message>
    <message><source>as of offset %1, the displayed moment</source><translation>Stand bei Offset %1, dem gezeigten Moment</translation></message>
    <message><source>immediately</source><translation>sofort</translation></message>
    <message><source>Engine default</source><translation>Standard der Engine</translation></message>
    <message><source>display name</source><translation>Anzeigename</translation></message>
    <message><source>Requested by</source><translation>Auftrag von</translation></message>
    <message><source>sent, no reply yet</source><translation>gesendet, noch keine Antwort</translation></message>
    <message><source>waiting for the engine…</source><translation>Warten auf die Engine…</translation></message>
    <message><source>Control log</source><translation>Control-Log</translation></message>
    <message><source>Control log, %1 new (paused while hovering)</source><translation>Control-Log, %1 neu (angehalten, solange der Zeiger darauf steht)</translation></message>
    <message><source>Control log, newest first</source><translation>Control-Log, neueste zuerst</translation></message>
    <message><source>At (UTC)</source><translation>Um (UTC)</translation></message>
    <message><source>stopped</source><translation>gestoppt</translation></message>
    <message><source>Audit</source><translation>Audit</translation></message>
    <message><source>Automatic (the policy decides)</source><translation>Automatisch (die Strategie entscheidet)</translation></message>
    <message><source>automatic interval</source><translation>automatisches Intervall</translation></message>
    <message><source>Estimated recovery time</source><translation>Wiederherstellung (Prognose)</translation></message>
    <message><source>Recovery</source><translation>Wiederherstellung</translation></message>
    <message><source>Back to live</source><translation>Zurück zu live</translation></message>
    <message><source>Release manual placements</source><translation>Manuelle Platzierungen freigeben</translation></message>
    <message><source>Base</source><translation>Basis</translation></message>
    <message><source>Reason</source><translation>Grund</translation></message>
    <message><source>committing</source><translation>wird festgeschrieben</translation></message>
    <message><source>, compared with %1 others</source><translation>, verglichen mit %1 anderen</translation></message>
    <message><source>Board</source><translation>Board</translation></message>
    <message><source>Board of shards</source><translation>Board der Shards</translation></message>
    <message><source>bootstrap</source><translation>Anfang</translation></message>
    <message><source>Box</source><translation>Box</translation></message>
    <message><source>Buffered</source><translation>Gepuffert</translation></message>
    <message><source>Buffered bytes</source><translation>Gepufferte Bytes</translation></message>
    <message><source>Busiest node</source><translation>Vollster Knoten</translation></message>
    <message><source>Busiest node, mean</source><translation>Vollster Knoten, Mittel</translation></message>
    <message><source>by class</source><translation>nach Klasse</translation></message>
    <message><source>By filter</source><translation>Laut Filter</translation></message>
    <message><source>By node</source><translation>Nach Knoten</translation></message>
    <message><source>By number</source><translation>Nach Nummer</translation></message>
    <message><source>by recovery target: %1</source><translation>nach Wiederherstellungsziel: %1</translation></message>
    <message><source>By shard</source><translation>Nach Shard</translation></message>
    <message><source>Bytes written</source><translation>Bytes geschrieben</translation></message>
    <message><source>Bytes/s</source><translation>Bytes/s</translation></message>
    <message><source>Can be undone</source><translation>Lässt sich rückgängig machen</translation></message>
    <message><source>Cancel</source><translation>Abbrechen</translation></message>
    <message><source>Cancel plan %1</source><translation>Plan %1 abbrechen</translation></message>
    <message><source>Cancel the move of %1</source><translation>Umzug von %1 abbrechen</translation></message>
    <message><source>◇ candidate</source><translation>◇ Kandidat</translation></message>
    <message><source>Cannot be undone: %1</source><translation>Nicht rückgängig zu machen: %1</translation></message>
    <message><source>Capacity</source><translation>Kapazität</translation></message>
    <message><source>Cards</source><translation>Karten</translation></message>
    <message><source>Apply</source><translation>Anwenden</translation></message>
    <message><source>Cause</source><translation>Ursache</translation></message>
    <message><source>Certainty</source><translation>Gewissheit</translation></message>
    <message><source>Changes</source><translation>Änderungen</translation></message>
    <message><source>Chapter</source><translation>Kapitel</translation></message>
    <message><source>Chapters</source><translation>Kapitel</translation></message>
    <message><source>Charts</source><translation>Diagramme</translation></message>
    <message><source>Verify stored data</source><translation>Gespeicherte Daten prüfen</translation></message>
    <message><source>Checkpoint</source><translation>Checkpoint</translation></message>
    <message><source>Checkpoint %1</source><translation>Checkpoint %1</translation></message>
    <message><source>Checkpoint %1 now</source><translation>Jetzt Checkpoint von %1</translation></message>
    <message><source>Checkpoint (UTC)</source><translation>Checkpoint (UTC)</translation></message>
    <message><source>Checkpoint interval, ms</source><translation>Checkpoint-Intervall, ms</translation></message>
    <message><source>Checkpoint intervals</source><translation>Checkpoint-Intervalle</translation></message>
    <message><source>Checkpoint now</source><translation>Jetzt Checkpoint</translation></message>
    <message><source>Checkpointed</source><translation>Im Checkpoint</translation></message>
    <message><source>Create a savepoint of %1</source><translation>Savepoint von %1 anlegen</translation></message>
    <message><source>Create savepoint</source><translation>Savepoint anlegen</translation></message>
    <message><source>Created (UTC)</source><translation>Angelegt (UTC)</translation></message>
    <message><source>Deleted. Use “Create savepoint” to keep the newest checkpoint.</source><translation>Gelöscht. „Savepoint anlegen“ behält den neuesten Checkpoint.</translation></message>
    <message><source>Fit the time range (F). Comma and period step through a lane, W and S zoom, A and D pan. Shift-drag selects an area to summarise.</source><translation>Den ganzen Zeitraum zeigen (F). Komma und Punkt gehen durch eine Bahn, W und S zoomen, A und D verschieben. Umschalt und Ziehen fasst einen Bereich zusammen.</translation></message>
    <message><source>Frame</source><translation>Frame</translation></message>
    <message><source>Input kept</source><translation>Behaltene Eingabe</translation></message>
    <message><source>Keeps this checkpoint until you release it, under the name entered below the timeline or an automatic one</source><translation>Behält diesen Checkpoint bis zur Freigabe, unter dem Namen aus dem Feld unter der Zeitachse oder einem automatischen</translation></message>
    <message><source>Last frame</source><translation>Letzter Frame</translation></message>
    <message><source>Latest checkpoint: %1, %2</source><translation>Letzter Checkpoint: %1, %2</translation></message>
    <message><source>Legend: a round head marks a restorable checkpoint, a flag a savepoint, and a plain bar a deleted checkpoint. The line is the interval, thicker at high load.</source><translation>Legende: Ein runder Kopf markiert einen wiederherstellbaren Checkpoint, eine Fahne einen Savepoint, ein einfacher Balken einen gelöschten Checkpoint. Die Linie ist das Intervall, bei hoher Last dicker.</translation></message>
    <message><source>Name (optional)</source><translation>Name (optional)</translation></message>
    <message><source>Name of the new savepoint</source><translation>Name des neuen Savepoints</translation></message>
    <message><source>A savepoint keeps a shard's checkpoint until you release it.</source><translation>Ein Savepoint behält den Checkpoint eines Shards, bis Sie ihn freigeben.</translation></message>
    <message><source>Other shards keep running; those on the same node may slow down. No result is lost or repeated. Newer checkpoints are discarded, but savepoints are kept.</source><translation>Andere Shards laufen weiter; die auf demselben Knoten können langsamer werden. Kein Ergebnis geht verloren oder kommt doppelt. Neuere Checkpoints werden verworfen, Savepoints bleiben.</translation></message>
    <message><source>Pin as savepoint</source><translation>Als Savepoint behalten</translation></message>
    <message><source>Pinned as a savepoint, and kept until you release it.</source><translation>Wird als Savepoint bis zur Freigabe behalten.</translation></message>
    <message><source>Pins the shard's newest checkpoint</source><translation>Behält den neuesten Checkpoint des Shards</translation></message>
    <message><source>Records to replay</source><translation>Zu wiederholen</translation></message>
    <message><source>Records to replay: %1. Estimated pause of this shard: %2.</source><translation>Zu wiederholende Records: %1. Geschätzte Pause dieses Shards: %2.</translation></message>
    <message><source>Release</source><translation>Freigeben</translation></message>
    <message><source>Release savepoint “%1”</source><translation>Savepoint „%1“ freigeben</translation></message>
    <message><source>Release…</source><translation>Freigeben…</translation></message>
    <message><source>Restorable until newer checkpoints replace it. Pin it to keep it.</source><translation>Wiederherstellbar, bis neuere Checkpoints ihn ersetzen. Als Savepoint bleibt er erhalten.</translation></message>
    <message><source>Rewind %1 to savepoint “%2”</source><translation>%1 auf Savepoint „%2“ zurücksetzen</translation></message>
    <message><source>Savepoint</source><translation>Savepoint</translation></message>
    <message><source>Savepoints keep %1 on disk</source><translation>Savepoints belegen %1</translation></message>
    <message><source>Savepoints, newest first</source><translation>Savepoints, neueste zuerst</translation></message>
    <message><source>Shard of the new savepoint</source><translation>Shard des neuen Savepoints</translation></message>
    <message><source>Showing %1 of %2 checkpoints. Choose a shorter time range to see the others.</source><translation>%1 von %2 Checkpoints werden gezeigt. Ein kürzerer Zeitraum zeigt die übrigen.</translation></message>
    <message><source>Status</source><translation>Status</translation></message>
    <message><source>The checkpoint and all later records stay on disk until the savepoint is released, even beyond the retention limits.</source><translation>Der Checkpoint und alle späteren Records bleiben bis zur Freigabe des Savepoints auf der Platte, auch über die Aufbewahrungsgrenzen hinaus.</translation></message>
    <message><source>The shard replays every record after that checkpoint.</source><translation>Der Shard wendet jeden Record nach diesem Checkpoint erneut an.</translation></message>
    <message><source>These savepoints cannot be used afterwards: %1.</source><translation>Diese Savepoints sind danach nicht mehr verwendbar: %1.</translation></message>
    <message><source>This cannot be undone. Retention can then delete up to %1.</source><translation>Das lässt sich nicht rückgängig machen. Danach können bis zu %1 gelöscht werden.</translation></message>
    <message><source>This checkpoint has just expired, so the restore will be refused. Create a savepoint to keep a checkpoint.</source><translation>Dieser Checkpoint ist gerade verfallen; die Wiederherstellung wird abgelehnt. Ein Savepoint behält einen Checkpoint.</translation></message>
    <message><source>This engine version does not report which checkpoints it retains.</source><translation>Diese Version der Engine meldet nicht, welche Checkpoints sie aufbewahrt.</translation></message>
    <message><source>This shard has no checkpoint yet.</source><translation>Dieser Shard hat noch keinen Checkpoint.</translation></message>
    <message><source>covered by the shard's latest checkpoint</source><translation>im neuesten Checkpoint des Shards enthalten</translation></message>
    <message><source>deleted</source><translation>gelöscht</translation></message>
    <message><source>delivery to the sink is not known</source><translation>Zustellung an die Senke ist nicht bekannt</translation></message>
    <message><source>interval (scale: 50 ms to 10 min)</source><translation>Intervall (Skala: 50 ms bis 10 min)</translation></message>
    <message><source>its shard was merged into another one</source><translation>sein Shard wurde mit einem anderen zusammengelegt</translation></message>
    <message><source>restorable</source><translation>wiederherstellbar</translation></message>
    <message><source>savepoint</source><translation>Savepoint</translation></message>
    <message><source>short: delta</source><translation>niedrig: Delta</translation></message>
    <message><source>status unknown</source><translation>Status unbekannt</translation></message>
    <message><source>tall: full</source><translation>hoch: voll</translation></message>
    <message><source>the sink has confirmed the shard's outputs up to this frame</source><translation>die Senke hat die Ausgaben des Shards bis zu diesem Frame bestätigt</translation></message>
    <message><source>under 1 s</source><translation>unter 1 s</translation></message>
    <message><source>unusable: damaged</source><translation>unbrauchbar: beschädigt</translation></message>
    <message><source>unusable: records deleted</source><translation>unbrauchbar: Records gelöscht</translation></message>
    <message><source>unusable: split or merged</source><translation>unbrauchbar: geteilt oder zusammengelegt</translation></message>
    <message><source>yes</source><translation>ja</translation></message>
    <message><source>Checkpoint timeline</source><translation>Zeitachse der Checkpoints</translation></message>
    <message><source>△ warning</source><translation>△ Warnung</translation></message>
    <message><source>The remaining members would have no majority.</source><translation>Den übrigen Mitgliedern würde die Mehrheit fehlen.</translation></message>
    <message><source>all operators</source><translation>alle Operatoren</translation></message>
    <message><source>earlier stage %1</source><translation>frühere Stufe %1</translation></message>
    <message><source>Machine</source><translation>Maschine</translation></message>
    <message><source>Failures, elections, moves, savepoints and versions</source><translation>Ausfälle, Wahlen, Umzüge, Savepoints und Versionen</translation></message>
    <message><source>Events on the timeline</source><translation>Ereignisse auf der Zeitachse</translation></message>
    <message><source>None in this time range</source><translation>Keine in diesem Zeitraum</translation></message>
    <message><source>By stage</source><translation>Nach Stufe</translation></message>
    <message><source>Click a group's name to fold or unfold it. Slowest first: sorted by the longest of the last 20 checkpoints.</source><translation>Ein Klick auf den Namen klappt eine Gruppe ein oder aus. Langsamste zuerst: sortiert nach dem längsten der letzten 20 Checkpoints.</translation></message>
    <message><source>By machine</source><translation>Nach Maschine</translation></message>
    <message><source>%1 and %2 more</source><translation>%1 und %2 weitere</translation></message>
    <message><source>A worker on %1 failed</source><translation>Worker auf %1 ausgefallen</translation></message>
    <message><source>Detected after</source><translation>Erkannt nach</translation></message>
    <message><source>Effect</source><translation>Wirkung</translation></message>
    <message><source>It ran no part of the job.</source><translation>Sie führte keinen Teil des Jobs aus.</translation></message>
    <message><source>%1, recovering</source><translation>%1, Wiederherstellung läuft</translation></message>
    <message><source>%1, recovered in %2</source><translation>%1, behoben in %2</translation></message>
    <message><source>Recovered after</source><translation>Behoben nach</translation></message>
    <message><source>Resumed on</source><translation>Fortgesetzt auf</translation></message>
    <message><source>%1 partitions</source><translation>%1 Partitionen</translation></message>
    <message><source>%1: move cancelled</source><translation>%1: Umzug abgebrochen</translation></message>
    <message><source>%1 is back</source><translation>%1 ist zurück</translation></message>
    <message><source>Job savepoint</source><translation>Savepoint des Jobs</translation></message>
    <message><source>All state was saved, and the sources stopped.</source><translation>Der gesamte Zustand wurde gesichert, und die Quellen hielten an.</translation></message>
    <message><source>Backup</source><translation>Sicherung</translation></message>
    <message><source>All state was saved for a backup. The job continued.</source><translation>Der gesamte Zustand wurde für eine Sicherung festgehalten. Der Job lief weiter.</translation></message>
    <message><source>Job changed</source><translation>Job geändert</translation></message>
    <message><source>Version %1 deployed</source><translation>Version %1 bereitgestellt</translation></message>
    <message><source>Restart took</source><translation>Dauer des Neustarts</translation></message>
    <message><source>%1 elected leader</source><translation>%1 zum Leader gewählt</translation></message>
    <message><source>Previous leader</source><translation>Vorheriger Leader</translation></message>
    <message><source>Without a leader</source><translation>Ohne Leader</translation></message>
    <message><source>Shard %1</source><translation>Shard %1</translation></message>
    <message><source>Longest pause</source><translation>Längste Pause</translation></message>
    <message><source>Savepoint %1</source><translation>Savepoint %1</translation></message>
    <message><source>%1 lost</source><translation>%1 verloren</translation></message>
    <message><source>○ no job yet</source><translation>○ noch kein Job</translation></message>
    <message><source>The load covers all threads of the worker, and 100 % is one processor. If the lag grows, look for a hot key among its shards.</source><translation>Die Last umfasst alle Threads des Workers; 100 % sind ein Prozessor. Wächst der Rückstand, suchen Sie in seinen Shards nach einem heißen Schlüssel.</translation></message>
    <message><source>last recovery: %1</source><translation>letzte Wiederherstellung: %1</translation></message>
    <message><source>resolved</source><translation>behoben</translation></message>
    <message><source>Shard changes have indexes in their partition's own log.</source><translation>Änderungen an Shards haben Indizes im eigenen Log ihrer Partition.</translation></message>
    <message><source>%1, %2 moving</source><translation>%1, %2 im Umzug</translation></message>
    <message><source>no spare control machine</source><translation>keine Control-Maschine in Reserve</translation></message>
    <message><source>If a control machine fails now, the others have no majority, and its work waits until a machine returns.</source><translation>Fällt jetzt eine Control-Maschine aus, fehlt den übrigen die Mehrheit, und ihre Arbeit wartet, bis eine Maschine zurückkehrt.</translation></message>
    <message><source>%1 more may fail.</source><translation>Weitere verkraftbare Ausfälle: %1.</translation></message>
    <message><source>One more failure stops failovers and changes.</source><translation>Ein weiterer Ausfall verhindert Failover und Änderungen.</translation></message>
    <message><source>Nothing can be committed.</source><translation>Kein Commit ist möglich.</translation></message>
    <message><source>Only %1 of %2 voting members are reachable, and a commit needs %3.</source><translation>Nur %1 von %2 stimmberechtigten Mitgliedern sind erreichbar; ein Commit braucht %3.</translation></message>
    <message><source>This member is unreachable.</source><translation>Dieses Mitglied ist nicht erreichbar.</translation></message>
    <message><source>Changes in the control log</source><translation>Änderungen im Control-Log</translation></message>
    <message><source>Change</source><translation>Änderung</translation></message>
    <message><source>Cluster changes, newest first</source><translation>Änderungen am Cluster, neueste zuerst</translation></message>
    <message><source>Term %1 began</source><translation>Term %1 begann</translation></message>
    <message><source>%1 → %2</source><translation>%1 → %2</translation></message>
    <message><source>Checkpoints</source><translation>Checkpoints</translation></message>
    <message><source>Checkpoints, newest first</source><translation>Checkpoints, neueste zuerst</translation></message>
    <message><source>Select a cell; rewind all pages to its time</source><translation>Zelle wählen und alles in ihrem Moment sehen</translation></message>
    <message><source>Class</source><translation>Klasse</translation></message>
    <message><source>Close</source><translation>Schließen</translation></message>
    <message><source>Cluster</source><translation>Cluster</translation></message>
    <message><source>Input</source><translation>Eingabe</translation></message>
    <message><source>Comma-separated values (*.csv)</source><translation>Kommagetrennte Werte (*.csv)</translation></message>
    <message><source>Committed index</source><translation>Commit-Index</translation></message>
    <message><source>Connect</source><translation>Verbinden</translation></message>
    <message><source>◌ connecting</source><translation>◌ verbindet</translation></message>
    <message><source>Summary</source><translation>Übersicht</translation></message>
    <message><source>Copy</source><translation>Kopieren</translation></message>
    <message><source>leader</source><translation>Leader</translation></message>
    <message><source>✕ unreachable</source><translation>✕ nicht erreichbar</translation></message>
    <message><source>no contact yet</source><translation>noch kein Kontakt</translation></message>
    <message><source>✕ unreachable for %1</source><translation>✕ seit %1 nicht erreichbar</translation></message>
    <message><source>reachable</source><translation>erreichbar</translation></message>
    <message><source>Machines</source><translation>Maschinen</translation></message>
    <message><source>Roles</source><translation>Rollen</translation></message>
    <message><source>Address</source><translation>Adresse</translation></message>
    <message><source>Host</source><translation>Host</translation></message>
    <message><source>Zone</source><translation>Zone</translation></message>
    <message><source>Machines of the cluster</source><translation>Maschinen des Clusters</translation></message>
    <message><source>Acknowledgement: %1</source><translation>Bestätigung: %1</translation></message>
    <message><source>machine %1 is unreachable</source><translation>Maschine %1 ist nicht erreichbar</translation></message>
    <message><source>%1 machines are unreachable</source><translation>%1 Maschinen sind nicht erreichbar</translation></message>
    <message><source>The machine is down or cut off from the leader. The cluster continues while its control log has a quorum. Check the machine and its network.</source><translation>Die Maschine ist ausgefallen oder vom Leader abgeschnitten. Der Cluster läuft weiter, solange sein Control-Log ein Quorum hat. Die Maschine und ihr Netz prüfen.</translation></message>
    <message><source>Upgrade the console.</source><translation>Bitte die Konsole aktualisieren.</translation></message>
    <message><source>Use a console of the engine's version until it is upgraded.</source><translation>Bis die Engine aktualisiert ist, eine Konsole ihrer Version verwenden.</translation></message>
    <message><source>Read-only: this console uses protocol %1, the engine protocol %2. %3</source><translation>Nur lesen: diese Konsole spricht Protokoll %1, die Engine Protokoll %2. %3</translation></message>
    <message><source>Shard map</source><translation>Shard-Karte</translation></message>
    <message><source>Shard map, according to the log</source><translation>Shard-Karte, wie das Log sie ergibt</translation></message>
    <message><source>1 move done</source><translation>1 Umzug fertig</translation></message>
    <message><source>All views show %1 UTC: %2</source><translation>Alle Ansichten zeigen %1 UTC: %2</translation></message>
    <message><source>All views show the recorded state at %1 UTC. Changes are disabled.</source><translation>Alle Ansichten zeigen den aufgezeichneten Stand von %1 UTC. Änderungen sind nicht möglich.</translation></message>
    <message><source>   Enter: move   Space: add to draft   Esc: cancel</source><translation>   Enter: verschieben   Leertaste: zum Entwurf   Esc: abbrechen</translation></message>
    <message><source>%1 records; %2</source><translation>%1 Records; %2</translation></message>
    <message><source>%1 records in the first %2 frames; there may be more. Search by offset for a later one.</source><translation>%1 Records in den ersten %2 Frames; es kann mehr geben. Ein späterer findet sich nach Offset.</translation></message>
    <message><source>read at %1 UTC</source><translation>gelesen um %1 UTC</translation></message>
    <message><source>Copy details</source><translation>Details kopieren</translation></message>
    <message><source>Copy rows</source><translation>Zeilen kopieren</translation></message>
    <message><source>cordon</source><translation>Sperre</translation></message>
    <message><source>Cordon %1</source><translation>%1 sperren</translation></message>
    <message><source>cordoned</source><translation>gesperrt</translation></message>
    <message><source>Correlation</source><translation>Korrelation</translation></message>
    <message><source>applied, with an unreadable time</source><translation>angewendet, mit unlesbarer Zeit</translation></message>
    <message><source>applied, with invalid UTF-8</source><translation>angewendet, mit ungültigem UTF-8</translation></message>
    <message><source>Ctrl or Shift and click</source><translation>Strg oder Umschalt und Klick</translation></message>
    <message><source>Dark theme</source><translation>Dunkle Farben</translation></message>
    <message><source>data age %1</source><translation>Alter der Daten %1</translation></message>
    <message><source>Stored data is missing. Verify the data directory.</source><translation>Es fehlen Daten, die da sein müssten. Das Datenverzeichnis prüfen (verify).</translation></message>
    <message><source>Dead letters</source><translation>Dead Letters</translation></message>
    <message><source>delta</source><translation>Delta</translation></message>
    <message><source>▄ delta</source><translation>▄ Delta</translation></message>
    <message><source>Demo</source><translation>Demo</translation></message>
    <message><source>Detect</source><translation>Erkennen</translation></message>
    <message><source>Detected</source><translation>Erkannt</translation></message>
    <message><source>Discard</source><translation>Verwerfen</translation></message>
    <message><source>Dismiss</source><translation>Schließen</translation></message>
    <message><source>off</source><translation>aus</translation></message>
    <message><source>without the plan</source><translation>ohne Plan</translation></message>
    <message><source>done</source><translation>fertig</translation></message>
    <message><source>done, paused %1 ms</source><translation>fertig, %1 ms Pause</translation></message>
    <message><source>Draft: %1</source><translation>Entwurf: %1</translation></message>
    <message><source>%1 (As of %2 UTC.)</source><translation>%1 (Stand %2 UTC.)</translation></message>
    <message><source>Density: auto</source><translation>Dichte: automatisch</translation></message>
    <message><source>Sparklines: last 20 s, 0–%1</source><translation>Verlauf: letzte 20 s, 0–%1</translation></message>
    <message><source>%1, load %2 before the change, %3 after</source><translation>%1, Last %2 vor der Änderung, %3 danach</translation></message>
    <message><source>forecast %1</source><translation>Prognose %1</translation></message>
    <message><source>Before</source><translation>Vorher</translation></message>
    <message><source>After</source><translation>Nachher</translation></message>
    <message><source>Split of %1</source><translation>Teil von %1</translation></message>
    <message><source>Merge of %1</source><translation>Vereint: %1</translation></message>
    <message><source>Load from %1</source><translation>Last von %1</translation></message>
    <message><source>Split %1: place the new shard on</source><translation>%1 teilen: neuer Shard auf</translation></message>
    <message><source>Checkpoint interval of %1</source><translation>Checkpoint-Intervall von %1</translation></message>
    <message><source>Steps of the draft</source><translation>Schritte des Entwurfs</translation></message>
    <message><source>Change: %1</source><translation>Ändern: %1</translation></message>
    <message><source>Shards for the key: %1</source><translation>Shards für den Schlüssel: %1</translation></message>
    <message><source>%1 is not running yet</source><translation>%1 läuft noch nicht</translation></message>
    <message><source>Duration: %1   Pause per shard: %2   State to load: %3   Replay: %4 records</source><translation>Dauer: %1   Pause je Shard: %2   Zu ladender Zustand: %3   Wiederholung: %4 Datensätze</translation></message>
    <message><source>On the current load: %1</source><translation>Bei der aktuellen Last: %1</translation></message>
    <message><source>On the forecast load: %1</source><translation>Bei der prognostizierten Last: %1</translation></message>
    <message><source>Apply anyway…</source><translation>Trotzdem anwenden…</translation></message>
    <message><source>Apply now</source><translation>Jetzt anwenden</translation></message>
    <message><source>done in %1 ms (forecast %2 ms)</source><translation>fertig in %1 ms (Prognose %2 ms)</translation></message>
    <message><source>done in %1 ms (forecast %2 ms), paused %3 ms (forecast %4 ms)</source><translation>fertig in %1 ms (Prognose %2 ms), Pause %3 ms (Prognose %4 ms)</translation></message>
    <message><source>Show all plans</source><translation>Alle Pläne zeigen</translation></message>
    <message><source>No plans yet</source><translation>Noch keine Pläne</translation></message>
    <message><source>Latest plan: %1 · %2</source><translation>Neuester Plan: %1 · %2</translation></message>
    <message><source>Hide plans</source><translation>Pläne ausblenden</translation></message>
    <message><source>All plans (%1)</source><translation>Alle Pläne (%1)</translation></message>
    <message><source>recovery at risk</source><translation>Ziel gefährdet</translation></message>
    <message><source>%1 on %2, forecast load %3, %4</source><translation>%1 auf %2, prognostizierte Last %3, %4</translation></message>
    <message><source>standby on %1</source><translation>Standby auf %1</translation></message>
    <message><source>Low (p10)</source><translation>Niedrig (p10)</translation></message>
    <message><source>High (p90)</source><translation>Hoch (p90)</translation></message>
    <message><source>Pinned interval</source><translation>Festes Intervall</translation></message>
    <message><source>Checkpoint every</source><translation>Checkpoint alle</translation></message>
    <message><source>Standby failover</source><translation>Standby-Wechsel</translation></message>
    <message><source>Class %1</source><translation>Klasse %1</translation></message>
    <message><source>%1 (drill)</source><translation>%1 (Übung)</translation></message>
    <message><source>No records are lost.</source><translation>Kein Datensatz geht verloren.</translation></message>
    <message><source>The node restarts, and its %1 shards recover in about %2.</source><translation>Der Knoten startet neu, und seine %1 Shards sind nach etwa %2 wiederhergestellt.</translation></message>
    <message><source>Shards that would miss the %1 recovery target: %2.</source><translation>Shards, die das Wiederherstellungsziel von %1 verfehlen würden: %2.</translation></message>
    <message><source>Checkpoints and changes cannot be committed until a new leader is elected.</source><translation>Bis zur Wahl eines neuen Leaders werden keine Checkpoints und Änderungen festgeschrieben.</translation></message>
    <message><source>Turn autoscaling off</source><translation>Autoskalierung ausschalten</translation></message>
    <message><source>Let autoscaling only propose node counts</source><translation>Autoskalierung Knotenzahlen nur vorschlagen lassen</translation></message>
    <message><source>Let autoscaling add and remove nodes</source><translation>Autoskalierung Knoten hinzufügen und entfernen lassen</translation></message>
    <message><source>The node's shards stop for 2 s and then catch up.</source><translation>Die Shards des Knotens stehen 2 s still und holen dann auf.</translation></message>
    <message><source>Kill the Raft leader, member %1</source><translation>Den Raft-Leader, Mitglied %1, hart beenden</translation></message>
    <message><source>Partition the Raft leader, member %1</source><translation>Den Raft-Leader, Mitglied %1, vom Netz trennen</translation></message>
    <message><source>Slow the disk of member %1</source><translation>Die Platte von Mitglied %1 verlangsamen</translation></message>
    <message><source>The member's writes take 900 ms for 10 s.</source><translation>Schreibzugriffe des Mitglieds dauern 10 s lang je 900 ms.</translation></message>
    <message><source>Freeze %1</source><translation>%1 einfrieren</translation></message>
    <message><source>Delay the buffer box of %1</source><translation>Die Pufferbox von %1 verzögern</translation></message>
    <message><source>Discard the latest checkpoint of %1</source><translation>Den neuesten Checkpoint von %1 verwerfen</translation></message>
    <message><source>A recovery then starts from an older checkpoint and replays more.</source><translation>Eine Wiederherstellung beginnt dann bei einem älteren Checkpoint und wiederholt mehr.</translation></message>
    <message><source>Break the load model</source><translation>Das Lastmodell stören</translation></message>
    <message><source>The model's forecasts are wrong for 30 s.</source><translation>Die Prognosen des Modells sind 30 s lang falsch.</translation></message>
    <message><source>This changes how often all %1 shards take checkpoints. The current policy is %2.</source><translation>Das ändert, wie oft alle %1 Shards Checkpoints schreiben. Die aktuelle Regel ist %2.</translation></message>
    <message><source>The job will have no recovery target.</source><translation>Der Job hat dann kein Wiederherstellungsziel.</translation></message>
    <message><source>An overloaded node stays overloaded until you act.</source><translation>Ein überlasteter Knoten bleibt ohne Eingriff überlastet.</translation></message>
    <message><source>Turn the planner off</source><translation>Den Planer ausschalten</translation></message>
    <message><source>Let the planner only propose changes</source><translation>Den Planer Änderungen nur vorschlagen lassen</translation></message>
    <message><source>Let the planner re-shard automatically</source><translation>Den Planer Shards automatisch umverteilen lassen</translation></message>
    <message><source>The planner moves, splits and merges shards without asking; each change pauses a shard briefly.</source><translation>Der Planer verschiebt, teilt und vereint Shards ohne Rückfrage; jede Änderung hält einen Shard kurz an.</translation></message>
    <message><source>The member copies the control log before it votes.</source><translation>Das Mitglied kopiert das Steuerlog, bevor es abstimmt.</translation></message>
    <message><source>Add Raft member %1</source><translation>Raft-Mitglied %1 hinzufügen</translation></message>
    <message><source>Remove Raft member %1</source><translation>Raft-Mitglied %1 entfernen</translation></message>
    <message><source>The member stops voting.</source><translation>Das Mitglied stimmt nicht mehr ab.</translation></message>
    <message><source>Replace the log of Raft member %1</source><translation>Das Log von Raft-Mitglied %1 ersetzen</translation></message>
    <message><source>Without this member, one more failure stops the control log.</source><translation>Ohne dieses Mitglied hält ein weiterer Ausfall das Steuerlog an.</translation></message>
    <message><source>The old leader restarts, and all shards pause while they restore.</source><translation>Der alte Leader startet neu, und alle Shards pausieren während ihrer Wiederherstellung.</translation></message>
    <message><source>Transfer leadership from member %1 to member %2</source><translation>Die Führung von Mitglied %1 an Mitglied %2 übergeben</translation></message>
    <message><source>Transfer leadership</source><translation>Führung übergeben</translation></message>
    <message><source>Create a join token</source><translation>Beitrittstoken erzeugen</translation></message>
    <message><source>Anyone who has the token can add nodes for 24 hours.</source><translation>Wer das Token hat, kann 24 Stunden lang Knoten hinzufügen.</translation></message>
    <message><source>Remove machine %1</source><translation>Maschine %1 entfernen</translation></message>
    <message><source>Remove machine</source><translation>Maschine entfernen</translation></message>
    <message><source>The machine is drained and its key is revoked. This cannot be undone.</source><translation>Die Maschine wird geleert und ihr Schlüssel widerrufen. Das lässt sich nicht rückgängig machen.</translation></message>
    <message><source>Stop the job that reads %1</source><translation>Den Job stoppen, der %1 liest</translation></message>
    <message><source>Stop the job</source><translation>Job stoppen</translation></message>
    <message><source>Every shard takes a final checkpoint. Nothing is processed until the job is resumed.</source><translation>Jeder Shard schreibt einen letzten Checkpoint. Bis zum Fortsetzen wird nichts verarbeitet.</translation></message>
    <message><source>Scale from %1 to %2 nodes</source><translation>Von %1 auf %2 Knoten skalieren</translation></message>
    <message><source>Shards move to new nodes and off released ones, each with a brief pause.</source><translation>Shards ziehen mit je einer kurzen Pause auf neue Knoten und verlassen freigegebene.</translation></message>
    <message><source>Change the autoscaling limits</source><translation>Die Grenzen der Autoskalierung ändern</translation></message>
    <message><source>Limits: %1 to %2 nodes (%3 in service). Target: at most %4 of records wait longer than %5.</source><translation>Grenzen: %1 bis %2 Knoten (%3 in Betrieb). Ziel: höchstens %4 der Datensätze warten länger als %5.</translation></message>
    <message><source>Cancel expected peak %1</source><translation>Erwartete Spitze %1 absagen</translation></message>
    <message><source>Nodes that were added for the peak may be released.</source><translation>Für die Spitze hinzugefügte Knoten können freigegeben werden.</translation></message>
    <message><source>Expect %1 times the load for %2</source><translation>Die %1-fache Last für %2 erwarten</translation></message>
    <message><source>Autoscaling plans for the peak, with up to %1 nodes.</source><translation>Die Autoskalierung plant die Spitze mit bis zu %1 Knoten ein.</translation></message>
    <message><source>Import load history</source><translation>Lastverlauf importieren</translation></message>
    <message><source>Capacity forecasts will use the imported load. This cannot be undone.</source><translation>Kapazitätsprognosen verwenden dann die importierte Last. Das lässt sich nicht rückgängig machen.</translation></message>
    <message><source>Overloads %1: its load rises from %2 to %3 of capacity.</source><translation>Überlastet %1: die Last steigt von %2 auf %3 der Kapazität.</translation></message>
    <message><source>Leaves %1 little headroom: its load rises from %2 to %3.</source><translation>Lässt %1 wenig Reserve: die Last steigt von %2 auf %3.</translation></message>
    <message><source>Split %1 onto %2</source><translation>%1 teilen, neuer Shard auf %2</translation></message>
    <message><source>Merge %1 into %2</source><translation>%1 mit %2 vereinen</translation></message>
    <message><source>Each affected shard pauses briefly.</source><translation>Jeder betroffene Shard pausiert kurz.</translation></message>
    <message><source>About %1 records are replayed.</source><translation>Etwa %1 Datensätze werden wiederholt.</translation></message>
    <message><source>No other node can take shards.</source><translation>Kein anderer Knoten kann Shards übernehmen.</translation></message>
    <message><source>The remaining nodes would average %1 of capacity.</source><translation>Die übrigen Knoten wären im Mittel zu %1 ausgelastet.</translation></message>
    <message><source>Move %1</source><translation>%1 verschieben</translation></message>
    <message><source>Isolate key %1 in its own shard</source><translation>Schlüssel %1 in einem eigenen Shard isolieren</translation></message>
    <message><source>Spread key %1 over %2 shards</source><translation>Schlüssel %1 auf %2 Shards verteilen</translation></message>
    <message><source>The key's shard pauses briefly for each new shard.</source><translation>Der Shard des Schlüssels pausiert für jeden neuen Shard kurz.</translation></message>
    <message><source>Drain %1</source><translation>%1 leeren</translation></message>
    <message><source>The node is cordoned. Shards to move, each with a brief pause: %1.</source><translation>Der Knoten wird gesperrt. Shards, die mit kurzer Pause umziehen: %1.</translation></message>
    <message><source>Plans may place shards on the node again.</source><translation>Pläne dürfen dem Knoten wieder Shards zuteilen.</translation></message>
    <message><source>The node keeps its shards and gets no new ones.</source><translation>Der Knoten behält seine Shards und bekommt keine neuen.</translation></message>
    <message><source>Balance all %1 nodes</source><translation>Alle %1 Knoten ausgleichen</translation></message>
    <message><source>Reshard from %1 to %2 shards</source><translation>Von %1 auf %2 Shards umstellen</translation></message>
    <message><source>Cancel the latest plan</source><translation>Den neuesten Plan abbrechen</translation></message>
    <message><source>Completed steps stay in effect.</source><translation>Abgeschlossene Schritte bleiben bestehen.</translation></message>
    <message><source>No shard changes.</source><translation>Kein Shard ändert sich.</translation></message>
    <message><source>The interval policy decides again.</source><translation>Die Intervallregel entscheidet wieder.</translation></message>
    <message><source>A recovery replays up to %1 of input.</source><translation>Eine Wiederherstellung wiederholt bis zu %1 der Eingabe.</translation></message>
    <message><source>Replay could take %1, which misses the %2 recovery target.</source><translation>Die Wiederholung kann %1 dauern und verfehlt das Wiederherstellungsziel von %2.</translation></message>
    <message><source>A standby repeats the shard's work on another node: %1 of a node.</source><translation>Ein Standby wiederholt die Arbeit des Shards auf einem anderen Knoten: %1 eines Knotens.</translation></message>
    <message><source>The shard will take longer to recover from a node failure.</source><translation>Nach einem Knotenausfall dauert die Wiederherstellung des Shards länger.</translation></message>
    <message><source>One extra checkpoint is written.</source><translation>Ein zusätzlicher Checkpoint wird geschrieben.</translation></message>
    <message><source>%1, and the same for %2 more</source><translation>%1, und dasselbe für %2 weitere</translation></message>
    <message><source>Not applied: the console is read-only. Reopen it with changes allowed.</source><translation>Nicht angewendet: die Konsole darf nur lesen. Mit erlaubten Änderungen neu öffnen.</translation></message>
    <message><source>Cancel rehearsal</source><translation>Probe abbrechen</translation></message>
    <message><source>Progress of the rehearsal</source><translation>Fortschritt der Probe</translation></message>
    <message><source>Rehearsed on the loads of the last %1 s, with a node failure and little state</source><translation>Geprobt mit den Lasten der letzten %1 s, mit einem Knotenausfall und wenig Zustand</translation></message>
    <message><source>Peak load</source><translation>Spitzenlast</translation></message>
    <message><source>Drag</source><translation>Ziehen</translation></message>
    <message><source>Drag a card to a column, or press M.   D: draft   S: split   J: merge   B: balance   I: interval   C: checkpoint   T: table</source><translation>Karte ziehen oder M.   D: Entwurf   S: teilen   J: zusammenlegen   B: ausgleichen   I: Intervall   C: Checkpoint   T: Tabelle</translation></message>
    <message><source>Drag to zoom; double-click to rewind all pages to that moment</source><translation>Ziehen zeigt es näher, ein Doppelklick zeigt alles in diesem Moment</translation></message>
    <message><source>Drag, Esc</source><translation>Ziehen, Esc</translation></message>
    <message><source>drain %1</source><translation>%1 leeren</translation></message>
    <message><source>Drain %1: move its shards to the others…</source><translation>%1 leeren: Shards auf die anderen verteilen…</translation></message>
    <message><source>Drill</source><translation>Übung</translation></message>
    <message><source>drill</source><translation>Übung</translation></message>
    <message><source>Drills</source><translation>Übungen</translation></message>
    <message><source>Drills, newest first</source><translation>Übungen, neueste zuerst</translation></message>
    <message><source>Edit</source><translation>Bearbeiten</translation></message>
    <message><source>Edit the open proposal</source><translation>Offenen Vorschlag bearbeiten</translation></message>
    <message><source>End</source><translation>Ende</translation></message>
    <message><source>ended</source><translation>beendet</translation></message>
    <message><source>&amp;Engine</source><translation>&amp;Engine</translation></message>
    <message><source>Engine address</source><translation>Adresse der Engine</translation></message>
    <message><source>Enter</source><translation>Enter</translation></message>
    <message><source>Enter or click jumps to that time and object</source><translation>Enter oder ein Klick führt zum Moment und zum Objekt</translation></message>
    <message><source>Enter or double-click finds the key's records</source><translation>Enter oder Doppelklick findet die Records des Schlüssels</translation></message>
    <message><source>Enter or double-click explains the shard's state at that time</source><translation>Enter oder Doppelklick erklärt den damaligen Zustand des Shards</translation></message>
    <message><source>Epoch</source><translation>Epoche</translation></message>
    <message><source>✖ error</source><translation>✖ Fehler</translation></message>
    <message><source>Errors only</source><translation>Nur Fehler</translation></message>
    <message><source>Esc</source><translation>Esc</translation></message>
    <message><source>Events</source><translation>Ereignisse</translation></message>
    <message><source>Events, newest first</source><translation>Ereignisse, neueste zuerst</translation></message>
    <message><source>No lines were rejected.</source><translation>Keine Zeile wurde abgewiesen.</translation></message>
    <message><source>State as of %1 UTC</source><translation>Stand von %1 UTC</translation></message>
    <message><source>Everywhere</source><translation>Überall</translation></message>
    <message><source>Expected range</source><translation>Erwarteter Bereich</translation></message>
    <message><source>Export rows</source><translation>Zeilen exportieren</translation></message>
    <message><source>Export rows as CSV…</source><translation>Als CSV exportieren…</translation></message>
    <message><source>✕ failed</source><translation>✕ gescheitert</translation></message>
    <message><source>Metrics</source><translation>Kennzahlen</translation></message>
    <message><source>&amp;File</source><translation>&amp;Datei</translation></message>
    <message><source>File</source><translation>Datei</translation></message>
    <message><source>File and position</source><translation>Datei und Position</translation></message>
    <message><source>Filter (/)</source><translation>Filter (/)</translation></message>
    <message><source>Filter events</source><translation>Ereignisse filtern</translation></message>
    <message><source>Filter events by text</source><translation>Ereignisse nach Text filtern</translation></message>
    <message><source>Filter the shards</source><translation>Shards filtern</translation></message>
    <message><source>Find a command</source><translation>Befehl finden</translation></message>
    <message><source>Find a word</source><translation>Wort suchen</translation></message>
    <message><source>Find a word in the handbook</source><translation>Ein Wort im Handbuch suchen</translation></message>
    <message><source>Find its last record</source><translation>Seinen letzten Record finden</translation></message>
    <message><source>Find records</source><translation>Records finden</translation></message>
    <message><source>Find the records of the key %1</source><translation>Records mit Schlüssel %1 finden</translation></message>
    <message><source>Find the shard, buffer box, frame and checkpoint of a record. Enter a key or a stream offset above, or select a hot key.</source><translation>Findet, wo ein Record ist: in welchem Shard, welcher Pufferbox, welchem Frame und Checkpoint. Oben einen Schlüssel oder Offset eingeben, oder einen Schlüssel nehmen, der gerade häufig ist.</translation></message>
    <message><source>✓ finished</source><translation>✓ fertig</translation></message>
    <message><source>Fit</source><translation>Einpassen</translation></message>
    <message><source>Fit everything</source><translation>Alles einpassen</translation></message>
    <message><source>fixed at %1</source><translation>fest %1</translation></message>
    <message><source>○ follower</source><translation>○ Follower</translation></message>
    <message><source>Forecast</source><translation>Prognose</translation></message>
    <message><source>forecast %1, actual %2</source><translation>Prognose %1, Ist %2</translation></message>
    <message><source>Forecast load</source><translation>Lastprognose</translation></message>
    <message><source>Foreshard</source><translation>Foreshard</translation></message>
    <message><source>Foreshard %1: dynamic data sharding with predictive checkpointing. GPL-3.0-or-later.</source><translation>Foreshard %1: dynamisches Sharding mit vorausschauenden Checkpoints. GPL-3.0-or-later.</translation></message>
    <message><source>Foreshard, %1 to %2</source><translation>Foreshard, %1 bis %2</translation></message>
    <message><source>Frame n</source><translation>Frame n</translation></message>
    <message><source>Direct: a dropped card moves immediately</source><translation>Direkt: eine abgelegte Karte zieht sofort um</translation></message>
    <message><source>From</source><translation>Von</translation></message>
    <message><source>From (UTC)</source><translation>Von (UTC)</translation></message>
    <message><source>from %1 to %2</source><translation>von %1 bis %2</translation></message>
    <message><source>full</source><translation>voll</translation></message>
    <message><source>█ full</source><translation>█ voll</translation></message>
    <message><source>Rewind</source><translation>Zurückspulen</translation></message>
    <message><source>Rewind to %1 UTC</source><translation>Zurück zu %1 UTC</translation></message>
    <message><source>Go live</source><translation>Live</translation></message>
    <message><source>Go to %1</source><translation>Zu %1 gehen</translation></message>
    <message><source>Destination</source><translation>Ziel</translation></message>
    <message><source>Guarded: every change needs confirmation</source><translation>Gesichert: jede Änderung wird bestätigt</translation></message>
    <message><source>Saved to %1 (rows: %2)</source><translation>Gespeichert in %1 (Zeilen: %2)</translation></message>
    <message><source>Apply change</source><translation>Änderung anwenden</translation></message>
    <message><source>Rejected</source><translation>Abgewiesen</translation></message>
    <message><source>to %1</source><translation>auf %1</translation></message>
    <message><source>Handbook</source><translation>Handbuch</translation></message>
    <message><source>handbook</source><comment>name of the handbook's file</comment><translation>handbook_de</translation></message>
    <message><source>Health</source><translation>Zustand</translation></message>
    <message><source>Heatmap</source><translation>Heatmap</translation></message>
    <message><source>Heatmap of shards over time</source><translation>Heatmap der Shards über die Zeit</translation></message>
    <message><source>&amp;Help</source><translation>&amp;Hilfe</translation></message>
    <message><source>High contrast theme</source><translation>Hoher Kontrast</translation></message>
    <message><source>Highest</source><translation>Maximum</translation></message>
    <message><source>Highest first</source><translation>Höchste zuerst</translation></message>
    <message><source>Id</source><translation>Id</translation></message>
    <message><source>○ idle</source><translation>○ untätig</translation></message>
    <message><source>If %1 failed now, the standby on %2 would take over immediately.</source><translation>Fiele %1 jetzt aus, übernähme der Standby auf %2 sofort.</translation></message>
    <message><source>If %1 failed now, the shard would recover in %2, replaying %3 records.</source><translation>Fiele %1 jetzt aus, wäre der Shard nach %2 wiederhergestellt, mit Replay von %3 Records.</translation></message>
    <message><source>If its node failed now, recovery would take longer than the target. Split or move the shard, or add a standby.</source><translation>Fiele sein Knoten jetzt aus, würde das Wiederherstellungsziel verfehlt. Den Shard teilen oder verschieben oder einen Standby hinzufügen.</translation></message>
    <message><source>worst-case recovery: %1</source><translation>längste Wiederherstellung: %1</translation></message>
    <message><source>Total</source><translation>Gesamt</translation></message>
    <message><source>not in a checkpoint yet: it would be replayed</source><translation>noch in keinem Checkpoint: er käme beim Replay wieder</translation></message>
    <message><source>▲ unhealthy</source><translation>▲ gestört</translation></message>
    <message><source>Incident</source><translation>Vorfall</translation></message>
    <message><source>Index</source><translation>Index</translation></message>
    <message><source>○ info</source><translation>○ Info</translation></message>
    <message><source>Inspector</source><translation>Inspektor</translation></message>
    <message><source>for %1 UTC</source><translation>für %1 UTC</translation></message>
    <message><source>◇ forecast</source><translation>◇ Prognose</translation></message>
    <message><source>busiest: %1, forecast at %2 of capacity</source><translation>höchste Last: %1, Prognose %2 der Kapazität</translation></message>
    <message><source>No events in this time range. Choose a longer range to see earlier ones.</source><translation>Keine Ereignisse in diesem Zeitraum. Ein längerer Zeitraum zeigt frühere.</translation></message>
    <message><source>Alert summary</source><translation>Zusammenfassung der Alarme</translation></message>
    <message><source>Alert</source><translation>Alarm</translation></message>
    <message><source>Show</source><translation>Anzeigen</translation></message>
    <message><source>Alerts are checked while connected to a running job.</source><translation>Alarme werden bei Verbindung zu einem laufenden Job geprüft.</translation></message>
    <message><source>%1 more in the Alerts list below</source><translation>%1 weitere in der Alarmliste unten</translation></message>
    <message><source>✓ No active alerts</source><translation>✓ Keine aktiven Alarme</translation></message>
    <message><source>%1 acknowledged or silenced</source><translation>%1 bestätigt oder stummgeschaltet</translation></message>
    <message><source>paused under the pointer</source><translation>unter dem Zeiger angehalten</translation></message>
    <message><source>newest first</source><translation>neueste zuerst</translation></message>
    <message><source>Details</source><translation>Details</translation></message>
    <message><source>Shown for a running job, in the live view.</source><translation>Nur für einen laufenden Job in der Live-Ansicht.</translation></message>
    <message><source>Backpressure</source><translation>Rückstau</translation></message>
    <message><source>Sources</source><translation>Quellen</translation></message>
    <message><source>not reading</source><translation>liest nicht</translation></message>
    <message><source>%1 records unread</source><translation>%1 Records ungelesen</translation></message>
    <message><source>Read offset</source><translation>Lese-Offset</translation></message>
    <message><source>Operator %1</source><translation>Operator %1</translation></message>
    <message><source>Late rows</source><translation>Verspätet</translation></message>
    <message><source>%1 more operators</source><translation>%1 weitere Operatoren</translation></message>
    <message><source>Details are on the Operators tab</source><translation>Details im Reiter Operatoren</translation></message>
    <message><source>In the data directory</source><translation>Im Datenverzeichnis</translation></message>
    <message><source>no sink</source><translation>keine Senke</translation></message>
    <message><source>Sinks</source><translation>Senken</translation></message>
    <message><source>not writing</source><translation>schreibt nicht</translation></message>
    <message><source>Pending</source><translation>Ausstehend</translation></message>
    <message><source>lag %1</source><translation>Rückstand %1</translation></message>
    <message><source>%1 rows/s</source><translation>%1 Zeilen/s</translation></message>
    <message><source>latency %1</source><translation>Latenz %1</translation></message>
    <message><source>Recent input</source><translation>Letzte Eingaben</translation></message>
    <message><source>Recent output</source><translation>Letzte Ausgaben</translation></message>
    <message><source>A recording contains no records.</source><translation>Eine Aufzeichnung enthält keine Records.</translation></message>
    <message><source>Records are shown only for the present. Go live to see them.</source><translation>Records werden nur in der Live-Ansicht gezeigt.</translation></message>
    <message><source>No records yet.</source><translation>Noch keine Records.</translation></message>
    <message><source>No new records since the job was last started or resumed.</source><translation>Keine neuen Records seit dem letzten Start des Jobs.</translation></message>
    <message><source>Output is shown while connected to a running job. All results are on the Results page.</source><translation>Ausgaben erscheinen bei Verbindung zu einem laufenden Job. Alle Ergebnisse stehen auf der Seite Ergebnisse.</translation></message>
    <message><source>This job has no sink. Its results are on the Results page.</source><translation>Dieser Job hat keine Senke. Seine Ergebnisse stehen auf der Seite Ergebnisse.</translation></message>
    <message><source>No rows have been sent to the sink since the job started.</source><translation>Seit dem Start des Jobs wurden keine Zeilen an die Senke gesendet.</translation></message>
    <message><source>Job graph</source><translation>Job-Graph</translation></message>
    <message><source>Record</source><translation>Record</translation></message>
    <message><source>△ rejected: %1</source><translation>△ abgelehnt: %1</translation></message>
    <message><source>Overview</source><translation>Übersicht</translation></message>
    <message><source>Event lag</source><translation>Rückstand</translation></message>
    <message><source>Show results</source><translation>Ergebnisse anzeigen</translation></message>
    <message><source>Allowed lateness</source><translation>Erlaubte Verspätung</translation></message>
    <message><source>Filtered out</source><translation>Herausgefiltert</translation></message>
    <message><source>Bytes read</source><translation>Gelesene Bytes</translation></message>
    <message><source>Lag, s</source><translation>Rückstand, s</translation></message>
    <message><source>All events</source><translation>Alle Ereignisse</translation></message>
    <message><source>frozen at %1 UTC</source><translation>eingefroren %1 UTC</translation></message>
    <message><source>△ rows rejected</source><translation>△ Zeilen abgelehnt</translation></message>
    <message><source>Forecast model unavailable, using recent load</source><translation>Prognosemodell nicht verfügbar, die jüngste Last gilt</translation></message>
    <message><source>Forecast model inaccurate, using recent load</source><translation>Prognosemodell ungenau, die jüngste Last gilt</translation></message>
    <message><source>Go to tab</source><translation>Zum Reiter</translation></message>
    <message><source>Freeze view</source><translation>Ansicht einfrieren</translation></message>
    <message><source>Earlier error</source><translation>Früherer Fehler</translation></message>
    <message><source>View frozen at %1 UTC. The engine keeps running, and its history is recorded.</source><translation>Ansicht um %1 UTC eingefroren. Die Engine läuft weiter, und ihr Verlauf wird aufgezeichnet.</translation></message>
    <message><source>The last engine did not shut down cleanly: it recovers at the next start. This is the state at %1.</source><translation>Die letzte Engine wurde nicht sauber beendet: Der nächste Start stellt sie wieder her. Dies ist der Stand von %1.</translation></message>
    <message><source>An engine is running on this directory without an address, so the console cannot connect. These are its files at %1.</source><translation>Auf diesem Verzeichnis läuft eine Engine ohne Adresse, daher kann sich die Konsole nicht verbinden. Dies sind ihre Dateien von %1.</translation></message>
    <message><source>Data rate</source><translation>Datenrate</translation></message>
    <message><source>Taken (UTC)</source><translation>Erstellt (UTC)</translation></message>
    <message><source>Records applied</source><translation>Verarbeitet</translation></message>
    <message><source>Key slots</source><translation>Schlüssel-Slots</translation></message>
    <message><source>Records that the job has read, without headers and blank lines. All counts begin again when the number of partitions changes.</source><translation>Vom Job gelesene Records, ohne Kopf- und Leerzeilen. Alle Zahlen beginnen neu, wenn sich die Zahl der Partitionen ändert.</translation></message>
    <message><source>%1 as %2 rows</source><translation>%1 als %2 Zeilen</translation></message>
    <message><source>Buffered since the last checkpoint</source><translation>Seit dem letzten Checkpoint gepuffert</translation></message>
    <message><source>Starts</source><translation>Starts</translation></message>
    <message><source>Checkpoint every %1.</source><translation>Checkpoint alle %1.</translation></message>
    <message><source>Rows of both sides, with or without a partner. The join has produced %1 rows; an inner join produces none for a row without a partner.</source><translation>Zeilen beider Seiten, mit oder ohne Partner. Der Join hat %1 Zeilen erzeugt; ein Inner Join erzeugt keine für eine Zeile ohne Partner.</translation></message>
    <message><source>To list the rows without a partner, add a view with a LEFT JOIN where the other side's key IS NULL.</source><translation>Eine View mit einem LEFT JOIN und IS NULL für den Schlüssel der anderen Seite listet die Zeilen ohne Partner.</translation></message>
    <message><source>Joined or unmatched</source><translation>Mit oder ohne Partner</translation></message>
    <message><source>Newest rows at %1 UTC: %2. The list does not refresh by itself.</source><translation>Neueste Zeilen um %1 UTC: %2. Die Liste aktualisiert sich nicht selbst.</translation></message>
    <message><source>Record number in the job: 0, 1, 2…</source><translation>Record-Nummer im Job: 0, 1, 2…</translation></message>
    <message><source>Reads %1: %2. Events and commands call this stage %3.</source><translation>Liest %1: %2. Ereignisse und Befehle nennen diese Stufe %3.</translation></message>
    <message><source>Buffer boxes and checkpoints need disk space; the engine pauses before the disk is full. Free some space, or shorten the retention.</source><translation>Pufferboxen und Checkpoints brauchen Speicherplatz; die Engine pausiert, bevor die Platte voll ist. Platz freigeben oder die Aufbewahrung verkürzen.</translation></message>
    <message><source>%1 is at %2 load</source><translation>%1 hat %2 Last</translation></message>
    <message><source>%1 would miss the %2 recovery target</source><translation>%1 würde das Wiederherstellungsziel von %2 verfehlen</translation></message>
    <message><source>%1 shards would miss the %2 recovery target</source><translation>%1 Shards würden das Wiederherstellungsziel von %2 verfehlen</translation></message>
    <message><source>p99 latency %1</source><translation>p99-Latenz %1</translation></message>
    <message><source>These records are missing from results that had already closed. Increase the operator's allowed lateness.</source><translation>Diese Records fehlen in bereits abgeschlossenen Ergebnissen. Die erlaubte Verspätung des Operators erhöhen.</translation></message>
    <message><source>%1 rows rejected</source><translation>%1 Zeilen abgelehnt</translation></message>
    <message><source>The input is quiet, so the watermark stands still. Add idle = '5s' to the options of %1 to close windows without new input.</source><translation>Die Eingabe ist still, daher steht die Watermark. Mit der Option idle = '5s' bei %1 schließen Fenster auch ohne neue Eingaben.</translation></message>
    <message><source>New search</source><translation>Neue Suche</translation></message>
    <message><source>The Rows tab lists them.</source><translation>Der Reiter Zeilen listet sie auf.</translation></message>
    <message><source>These rows could not be parsed and are missing from the results. The Streams tab shows the reasons.</source><translation>Diese Zeilen waren nicht lesbar und fehlen in den Ergebnissen. Der Reiter Streams nennt die Gründe.</translation></message>
    <message><source>Interval</source><translation>Intervall</translation></message>
    <message><source>interval</source><translation>Intervall</translation></message>
    <message><source>interval %1 ms</source><translation>Intervall %1 ms</translation></message>
    <message><source>Interval %1. %2</source><translation>Intervall %1. %2</translation></message>
    <message><source>Interval at the time</source><translation>Damaliges Intervall</translation></message>
    <message><source>Interval policy</source><translation>Intervallstrategie</translation></message>
    <message><source>interval policy: %1</source><translation>Intervallstrategie: %1</translation></message>
    <message><source>Intervals %1</source><translation>Intervalle %1</translation></message>
    <message><source>ipc:///tmp/orders.sock or tcp://127.0.0.1:7000</source><translation>ipc:///tmp/orders.sock oder tcp://127.0.0.1:7000</translation></message>
    <message><source>it has not finished yet</source><translation>noch nicht fertig</translation></message>
    <message><source>being read</source><translation>wird gelesen</translation></message>
    <message><source>accepting rows</source><translation>nimmt Zeilen an</translation></message>
    <message><source>waiting for rows</source><translation>wartet auf Zeilen</translation></message>
    <message><source>paused until the sink accepts rows</source><translation>angehalten, bis die Senke Zeilen annimmt</translation></message>
    <message><source>paused while the job catches up</source><translation>angehalten, während der Job aufholt</translation></message>
    <message><source>%1 at the last read</source><translation>%1 beim letzten Lesen</translation></message>
    <message><source>paused</source><translation>angehalten</translation></message>
    <message><source>Its hottest key is %1, with %2 of its records.</source><translation>Sein häufigster Schlüssel ist %1, mit %2 seiner Records.</translation></message>
    <message><source>Name (replaces a layout with the same name):</source><translation>Name (ersetzt eine gleichnamige Anordnung):</translation></message>
    <message><source>Its shards are being restored from their checkpoints, and the node is restarted.</source><translation>Seine Shards werden aus ihren Checkpoints wiederhergestellt, und er startet neu.</translation></message>
    <message><source>Loads this checkpoint and replays the records after it</source><translation>Sein Zustand wird geladen, und die Records danach werden erneut angewendet</translation></message>
    <message><source>Add a standby for %1</source><translation>Standby für %1 hinzufügen</translation></message>
    <message><source>Remove the standby of %1</source><translation>Standby von %1 entfernen</translation></message>
    <message><source>Off</source><translation>Aus</translation></message>
    <message><source>stored in buffer box %1, frame %2 of %3</source><translation>gespeichert in Pufferbox %1, Frame %2 von %3</translation></message>
    <message><source>Key</source><translation>Schlüssel</translation></message>
    <message><source>Key %1</source><translation>Schlüssel %1</translation></message>
    <message><source>Key to find</source><translation>Gesuchter Schlüssel</translation></message>
    <message><source>Key, exactly as in the stream</source><translation>Schlüssel, genau wie im Stream</translation></message>
    <message><source>Keys</source><translation>Schlüssel</translation></message>
    <message><source>Kill %1</source><translation>%1 hart beenden</translation></message>
    <message><source>Kill %1 (drill)…</source><translation>%1 hart beenden (Übung)…</translation></message>
    <message><source>Kind</source><translation>Art</translation></message>
    <message><source>Language</source><translation>Sprache</translation></message>
    <message><source>System language</source><translation>Systemsprache</translation></message>
    <message><source>Last</source><translation>Zuletzt</translation></message>
    <message><source>Last 10 minutes</source><translation>Letzte 10 min</translation></message>
    <message><source>writing final checkpoints</source><translation>letzte Checkpoints werden geschrieben</translation></message>
    <message><source>Last contact</source><translation>Letzter Kontakt</translation></message>
    <message><source>last known</source><translation>zuletzt bekannt</translation></message>
    <message><source>Last minute</source><translation>Letzte Minute</translation></message>
    <message><source>◌ delayed</source><translation>◌ verzögert</translation></message>
    <message><source>Latency of records, ms</source><translation>Latenz der Records, ms</translation></message>
    <message><source>, target missed</source><translation>, Ziel verfehlt</translation></message>
    <message><source>Layout</source><translation>Anordnung</translation></message>
    <message><source>Leader</source><translation>Leader</translation></message>
    <message><source>★ leader</source><translation>★ Leader</translation></message>
    <message><source>□ learner</source><translation>□ Lernend</translation></message>
    <message><source>Minimum severity</source><translation>Geringste gezeigte Schwere</translation></message>
    <message><source>Remove: %1</source><translation>Entfernen: %1</translation></message>
    <message><source>Uncordon %1</source><translation>%1 freigeben</translation></message>
    <message><source>Light theme</source><translation>Helle Farben</translation></message>
    <message><source>line %1: %2</source><translation>Zeile %1: %2</translation></message>
    <message><source>Rejected lines</source><translation>Abgewiesene Zeilen</translation></message>
    <message><source>✕ disconnected</source><translation>✕ getrennt</translation></message>
    <message><source>✕ Disconnected since %1: %2. The last known state is shown and commands are disabled; the console keeps retrying.</source><translation>✕ Verbindung weg seit %1: %2. Gezeigt ist der letzte Stand, Befehle gehen nicht; die Konsole versucht es weiter.</translation></message>
    <message><source>Live</source><translation>Live</translation></message>
    <message><source>Load</source><translation>Last</translation></message>
    <message><source>Load</source><comment>a phase of a recovery</comment><translation>Laden</translation></message>
    <message><source>current load</source><translation>Last jetzt</translation></message>
    <message><source>Load of %1</source><translation>Last von %1</translation></message>
    <message><source>Load of %1, %</source><translation>Last von %1, %</translation></message>
    <message><source>Loaded</source><translation>Geladen</translation></message>
    <message><source>Locate key %1</source><translation>Schlüssel %1 suchen</translation></message>
    <message><source>Locate offset %1</source><translation>Offset %1 suchen</translation></message>
    <message><source>Duration with preparation</source><translation>Dauer mit Vorbereitung</translation></message>
    <message><source>Duration</source><translation>Dauer</translation></message>
    <message><source>Longest wait</source><translation>Längste Wartezeit</translation></message>
    <message><source>Zoom in; reset the zoom</source><translation>Vergrößern; Zoom zurücksetzen</translation></message>
    <message><source>Loading…</source><translation>Wird geladen…</translation></message>
    <message><source>M, then ← →</source><translation>M, dann ← →</translation></message>
    <message><source>Note</source><translation>Anmerkung</translation></message>
    <message><source>Environment</source><translation>Umgebung</translation></message>
    <message><source>Markdown (*.md);;Picture (*.png)</source><translation>Markdown (*.md);;Bild (*.png)</translation></message>
    <message><source>Selection</source><translation>Auswahl</translation></message>
    <message><source>? maybe</source><translation>? vielleicht</translation></message>
    <message><source>MB</source><translation>MB</translation></message>
    <message><source>Member</source><translation>Mitglied</translation></message>
    <message><source>member %1</source><translation>Mitglied %1</translation></message>
    <message><source>member %1 leads in term %2</source><translation>Mitglied %1 führt in Term %2</translation></message>
    <message><source>Members</source><translation>Mitglieder</translation></message>
    <message><source>Members of the control log</source><translation>Mitglieder des Control-Logs</translation></message>
    <message><source>Memory</source><translation>Speicher</translation></message>
    <message><source>merge %1 into %2</source><translation>%1 mit %2 zusammenlegen</translation></message>
    <message><source>Merge the selected shards</source><translation>Gewählte Shards zusammenlegen</translation></message>
    <message><source>move</source><translation>Umzug</translation></message>
    <message><source>Move %1 shards to</source><translation>%1 Shards verschieben auf</translation></message>
    <message><source>Move %1 to</source><translation>%1 verschieben auf</translation></message>
    <message><source>Move %1 to %2</source><translation>%1 auf %2 verschieben</translation></message>
    <message><source>move finished</source><translation>Umzug beendet</translation></message>
    <message><source>move started</source><translation>Umzug begonnen</translation></message>
    <message><source>Move to</source><translation>Verschieben auf</translation></message>
    <message><source>moving → %1</source><translation>Umzug → %1</translation></message>
    <message><source>ms</source><translation>ms</translation></message>
    <message><source>Name</source><translation>Name</translation></message>
    <message><source>△ high load</source><translation>△ hohe Last</translation></message>
    <message><source>Next and previous checkpoint</source><translation>Nächster und voriger Checkpoint</translation></message>
    <message><source>Next and previous event</source><translation>Nächstes und voriges Ereignis</translation></message>
    <message><source>No reply in time. The command may still be applied: check before trying again.</source><translation>Keine Antwort in der Zeit. Es kann noch geschehen: erst nachsehen, dann wiederholen.</translation></message>
    <message><source>No control log yet. The term, leader, members and ownership changes appear here once an engine is connected.</source><translation>Noch kein Control-Log. Term, Leader, Mitglieder und jeder Besitzerwechsel stehen hier, sobald eine Engine antwortet.</translation></message>
    <message><source>No chapter contains this word.</source><translation>Kein Kapitel enthält dieses Wort.</translation></message>
    <message><source>no data yet</source><translation>noch keine Daten</translation></message>
    <message><source>No engine is responding</source><translation>Keine Engine antwortet</translation></message>
    <message><source>no engine is running</source><translation>keine Engine läuft</translation></message>
    <message><source>No engine is running: the next start replays about %1 records.</source><translation>Hier läuft keine Engine: beim nächsten Start werden etwa %1 Records erneut angewendet.</translation></message>
    <message><source>No event matches the filter. Clear it to see all %1.</source><translation>Kein Ereignis passt zum Filter. Ohne ihn sind es %1.</translation></message>
    <message><source>No events: this data directory has no history, or its history cannot be read.</source><translation>Keine Ereignisse: dieses Datenverzeichnis führt keinen Verlauf, oder er ist nicht lesbar.</translation></message>
    <message><source>No events yet. Moves, recoveries and problems are listed here as they happen.</source><translation>Noch keine Ereignisse. Umzüge, Wiederherstellungen und alles, was schiefgeht, stehen hier, sobald es geschieht.</translation></message>
    <message><source>No data for this time.</source><translation>Aus dieser Zeit sind keine Zahlen bekannt.</translation></message>
    <message><source>No load data yet. Each shard gets a row here once an engine is connected.</source><translation>Noch keine Last. Jeder Shard ist hier eine Zeile, sobald eine Engine antwortet.</translation></message>
    <message><source>No load data yet. Each shard's predicted and actual load appears here once an engine is connected.</source><translation>Noch keine Last. Last und Prognose jedes Shards erscheinen hier, sobald eine Engine antwortet.</translation></message>
    <message><source>no records were read: these are index filter results only</source><translation>kein Record gelesen: nur die Filter haben geantwortet</translation></message>
    <message><source>No recoveries listed. After a node is lost, each recovery is listed here with the time it took to detect, load and replay.</source><translation>Keine Wiederherstellungen. Nach einem Knotenausfall steht hier jede mit der Zeit für Erkennen, Laden und Replay.</translation></message>
    <message><source>No samples: this data directory has no history, or its history cannot be read.</source><translation>Keine Messwerte: dieses Datenverzeichnis führt keinen Verlauf, oder er ist nicht lesbar.</translation></message>
    <message><source>No shards yet. Each shard gets a lane here once an engine is connected.</source><translation>Noch keine Shards. Jeder Shard bekommt hier eine Bahn, sobald eine Engine antwortet.</translation></message>
    <message><source>No source yet. The source and the sink appear here once an engine is connected.</source><translation>Noch keine Quelle. Woher Records kommen und wohin Ergebnisse gehen, steht hier, sobald eine Engine antwortet.</translation></message>
    <message><source>Node</source><translation>Knoten</translation></message>
    <message><source>node %1</source><translation>Knoten %1</translation></message>
    <message><source>node %1 → %2</source><translation>Knoten %1 → %2</translation></message>
    <message><source>None</source><translation>Keine</translation></message>
    <message><source>none</source><translation>keine</translation></message>
    <message><source>none</source><comment>no leader</comment><translation>keiner</translation></message>
    <message><source>none yet</source><translation>noch keiner</translation></message>
    <message><source>none (full checkpoint)</source><translation>keine (voller Checkpoint)</translation></message>
    <message><source>not applied yet: %1 is at frame %2</source><translation>noch nicht angewendet: %1 ist bei Frame %2</translation></message>
    <message><source>not queried</source><translation>nicht abgefragt</translation></message>
    <message><source>failed; the shard was not moved</source><translation>gescheitert; der Shard wurde nicht verschoben</translation></message>
    <message><source>unknown</source><translation>unbekannt</translation></message>
    <message><source>outcome unknown: check before trying again</source><translation>unklar, ob angewendet: erst nachsehen, dann wiederholen</translation></message>
    <message><source>not running</source><translation>läuft nicht</translation></message>
    <message><source>not connected</source><translation>nicht verbunden</translation></message>
    <message><source>Note for the displayed moment</source><translation>Notiz zum gezeigten Moment</translation></message>
    <message><source>Add a note…</source><translation>Notiz hinzufügen…</translation></message>
    <message><source>Changes are disabled: the engine has failed.</source><translation>Keine Änderungen möglich: die Engine ist ausgefallen.</translation></message>
    <message><source>Changes are disabled: no running engine is connected.</source><translation>Keine Änderungen möglich: keine laufende Engine ist verbunden.</translation></message>
    <message><source>No entries.</source><translation>Keine Einträge.</translation></message>
    <message><source>nothing lost</source><translation>nichts verloren</translation></message>
    <message><source>now</source><translation>jetzt</translation></message>
    <message><source>Number of shards</source><translation>Anzahl der Shards</translation></message>
    <message><source>of a node, predicted</source><translation>eines Knotens, laut Prognose</translation></message>
    <message><source>of a node, in total</source><translation>eines Knotens, zusammen</translation></message>
    <message><source>Offset</source><translation>Offset</translation></message>
    <message><source>Offset %1</source><translation>Offset %1</translation></message>
    <message><source>offset %1</source><translation>Offset %1</translation></message>
    <message><source>%1 rows wait in open windows</source><translation>%1 Zeilen warten in offenen Fenstern</translation></message>
    <message><source>Rows wait in open windows</source><translation>Zeilen warten in offenen Fenstern</translation></message>
    <message><source>A longer interval in WATERMARK includes such rows.</source><translation>Ein längeres Intervall in WATERMARK bezieht solche Zeilen ein.</translation></message>
    <message><source>They were up to %1 behind the watermark. This includes them, and delays results by as much:</source><translation>Sie lagen bis zu %1 hinter der Watermark. Dies bezieht sie ein und verzögert die Ergebnisse entsprechend:</translation></message>
    <message><source>Records that the job has read since start-up.</source><translation>Seit dem Start gelesene Records.</translation></message>
    <message><source>Records that are not rows of the job, such as tombstones, changes of other tables, or those that the source's filter excludes.</source><translation>Records, die keine Zeilen des Jobs sind, etwa Tombstones, Änderungen anderer Tabellen oder vom Filter der Quelle ausgeschlossene.</translation></message>
    <message><source>Records that could not be parsed, or whose values do not fit their columns. They are missing from the results.</source><translation>Records, die nicht lesbar waren oder deren Werte nicht zu ihren Spalten passen. Sie fehlen in den Ergebnissen.</translation></message>
    <message><source>Change the column's type or the table's format, and reprocess the job.</source><translation>Den Typ der Spalte oder das Format der Tabelle ändern und den Job neu verarbeiten.</translation></message>
    <message><source>A source passes its rows on at once. The Streams tab shows what is still unread.</source><translation>Eine Quelle gibt ihre Zeilen sofort weiter. Der Reiter Streams zeigt, was noch ungelesen ist.</translation></message>
    <message><source>Records that were parsed and passed on.</source><translation>Gelesene und weitergegebene Records.</translation></message>
    <message><source>Rows that arrived after the watermark had closed their window. They are missing from the results.</source><translation>Zeilen, die eintrafen, nachdem die Watermark ihr Fenster geschlossen hatte. Sie fehlen in den Ergebnissen.</translation></message>
    <message><source>A longer lateness includes such rows.</source><translation>Eine längere erlaubte Verspätung bezieht solche Zeilen ein.</translation></message>
    <message><source>Duplicates that the operator has dropped.</source><translation>Vom Operator verworfene Duplikate.</translation></message>
    <message><source>Only SQL jobs count this. The results of an operator include its open windows.</source><translation>Nur SQL-Jobs zählen dies. Die Ergebnisse eines Operators enthalten seine offenen Fenster.</translation></message>
    <message><source>In the join's buffer, where further partners can find them: %1. Queued for a shard: %2.</source><translation>Im Puffer des Joins, wo weitere Partner sie finden können: %1. In der Warteschlange eines Shards: %2.</translation></message>
    <message><source>In open windows: %1. Queued for a shard: %2.</source><translation>In offenen Fenstern: %1. In der Warteschlange eines Shards: %2.</translation></message>
    <message><source>The watermark (UTC) is %1; the next rows leave when it reaches %2.</source><translation>Die Watermark (UTC) steht bei %1; die nächsten Zeilen folgen bei %2.</translation></message>
    <message><source>Rows from %1. A pre-aggregated row counts as the rows that it stands for. Copies for further windows, array elements, lookup matches or buckets: %2.</source><translation>Zeilen aus %1. Eine voraggregierte Zeile zählt wie die Zeilen, für die sie steht. Kopien für weitere Fenster, Array-Elemente, Lookup-Treffer oder Buckets: %2.</translation></message>
    <message><source>Rows that the stage's output reflects.</source><translation>Zeilen, die in der Ausgabe der Stufe berücksichtigt sind.</translation></message>
    <message><source>Rows that a condition or a top-N excludes, or that have no time or join key.</source><translation>Zeilen, die eine Bedingung oder ein Top-N ausschließt oder denen die Zeit oder der Join-Schlüssel fehlt.</translation></message>
    <message><source>If these rows should count, check the WHERE and ON clauses. A comparison with NULL is never true.</source><translation>Falls diese Zeilen zählen sollen, die WHERE- und ON-Klauseln prüfen. Ein Vergleich mit NULL ist nie wahr.</translation></message>
    <message><source>Only sources reject rows. Values that this stage could not compute and made NULL: %1.</source><translation>Nur Quellen weisen Zeilen ab. Werte, die diese Stufe nicht berechnen konnte und durch NULL ersetzt hat: %1.</translation></message>
    <message><source>Rows that the stage has produced; an update counts twice. Further result rows that a condition such as HAVING has removed: %1.</source><translation>Von der Stufe erzeugte Zeilen; eine Änderung zählt doppelt. Weitere Ergebniszeilen, die eine Bedingung wie HAVING entfernt hat: %1.</translation></message>
    <message><source>Emitted</source><translation>Ausgegeben</translation></message>
    <message><source>Filtered</source><translation>Gefiltert</translation></message>
    <message><source>This was not counted at the displayed moment. A job that an earlier release has planned counts it after it is reprocessed.</source><translation>Dies wurde im gezeigten Moment nicht gezählt. Ein von einer früheren Version geplanter Job zählt es nach einer Neuverarbeitung.</translation></message>
    <message><source>lag unknown</source><translation>Rückstand unbekannt</translation></message>
    <message><source>Highest values</source><translation>Höchste Werte</translation></message>
    <message><source>Source or stage</source><translation>Quelle oder Stufe</translation></message>
    <message><source>Where are my rows?</source><translation>Wo sind meine Zeilen?</translation></message>
    <message><source>Row</source><translation>Zeile</translation></message>
    <message><source>Rows of the chosen number</source><translation>Zeilen der gewählten Zahl</translation></message>
    <message><source>Each input row is emitted, filtered, late, rejected or waiting. Select a number for its rows and its remedy.</source><translation>Jede Eingabezeile ist ausgegeben, gefiltert, verspätet, abgewiesen oder wartend. Die Auswahl einer Zahl zeigt ihre Zeilen und die Abhilfe.</translation></message>
    <message><source>Refresh rows</source><translation>Zeilen aktualisieren</translation></message>
    <message><source>Edit the query…</source><translation>Abfrage bearbeiten…</translation></message>
    <message><source>Searching the buffer boxes…</source><translation>Die Pufferboxen werden durchsucht…</translation></message>
    <message><source>Watermark on arrival</source><translation>Watermark bei Ankunft</translation></message>
    <message><source>Waits for watermark</source><translation>Wartet auf Watermark</translation></message>
    <message><source>The buffer boxes retain none of these rows.</source><translation>Die Pufferboxen enthalten keine dieser Zeilen mehr.</translation></message>
    <message><source>Partition</source><translation>Partition</translation></message>
    <message><source>The watermark has released the row since this search.</source><translation>Die Watermark hat die Zeile seit dieser Suche freigegeben.</translation></message>
    <message><source>△ These rows are newer than the displayed moment.</source><translation>△ Diese Zeilen sind neuer als der gezeigte Zeitpunkt.</translation></message>
    <message><source>At this stage it is %1.</source><translation>In dieser Stufe steht sie bei %1.</translation></message>
    <message><source>Waits until the watermark reaches %1 UTC.</source><translation>Wartet, bis die Watermark %1 UTC erreicht.</translation></message>
    <message><source>Dropped: the row arrived after its window had closed.</source><translation>Verworfen: Die Zeile traf nach dem Abschluss ihres Fensters ein.</translation></message>
    <message><source>Filtered out.</source><translation>Herausgefiltert.</translation></message>
    <message><source>No retained row of the other side matches.</source><translation>Keine aufbewahrte Zeile der anderen Seite passt.</translation></message>
    <message><source>The row has not reached this stage: it was filtered out, changed no result, or is on its way.</source><translation>Die Zeile hat diese Stufe nicht erreicht: Sie wurde herausgefiltert, hat kein Ergebnis geändert oder ist unterwegs.</translation></message>
    <message><source>The earlier row was not found. Retention or a rescale may have removed it.</source><translation>Die frühere Zeile wurde nicht gefunden. Die Aufbewahrungsgrenze oder eine Umskalierung kann sie entfernt haben.</translation></message>
    <message><source>partition log, frame %1</source><translation>Partitionslog, Frame %1</translation></message>
    <message><source>buffer box %1, frame %2</source><translation>Pufferbox %1, Frame %2</translation></message>
    <message><source>%1 on %2</source><translation>%1 auf %2</translation></message>
    <message><source>checkpoint %1</source><translation>Checkpoint %1</translation></message>
    <message><source>no checkpoint yet</source><translation>noch kein Checkpoint</translation></message>
    <message><source>record %1</source><translation>Record %1</translation></message>
    <message><source>one of %1 retained rows</source><translation>eine von %1 aufbewahrten Zeilen</translation></message>
    <message><source>View %1</source><translation>View %1</translation></message>
    <message><source>Table %1</source><translation>Tabelle %1</translation></message>
    <message><source>not reached</source><translation>nicht erreicht</translation></message>
    <message><source>Path of the row</source><translation>Weg der Zeile</translation></message>
    <message><source>from partition %1 to %2</source><translation>von Partition %1 zu %2</translation></message>
    <message><source>Show waiting rows</source><translation>Wartende Zeilen zeigen</translation></message>
    <message><source>Trace a row from its source through each stage to the view. Enter a key or a stream offset above, select a hot key, or double-click a row on the Results page.</source><translation>Eine Zeile von ihrer Quelle durch jede Stufe bis zur View verfolgen: oben einen Schlüssel oder Offset eingeben, einen häufigen Schlüssel wählen oder auf der Seite Ergebnisse eine Zeile doppelklicken.</translation></message>
    <message><source>Row of %1</source><translation>Zeile von %1</translation></message>
    <message><source>%1 was not found. It may have been filtered out or rejected, or be older than the retained records.</source><translation>%1 wurde nicht gefunden. Die Zeile kann herausgefiltert, abgewiesen oder älter als die aufbewahrten Records sein.</translation></message>
    <message><source>Highest by %1</source><translation>Höchste Werte nach %1</translation></message>
    <message><source>%1, first %2 rows</source><translation>%1, erste %2 Zeilen</translation></message>
    <message><source>Matching rows: %1</source><translation>Passende Zeilen: %1</translation></message>
    <message><source>More than %1 rows</source><translation>Mehr als %1 Zeilen</translation></message>
    <message><source>The first %1 are shown.</source><translation>Die ersten %1 werden gezeigt.</translation></message>
    <message><source>Rows of open windows may still change.</source><translation>Zeilen offener Fenster können sich noch ändern.</translation></message>
    <message><source>Condition</source><translation>Bedingung</translation></message>
    <message><source>Condition, such as n &gt; 100</source><translation>Bedingung, etwa n &gt; 100</translation></message>
    <message><source>Include open windows</source><translation>Mit offenen Fenstern</translation></message>
    <message><source>Trace row</source><translation>Zeile verfolgen</translation></message>
    <message><source>Offsets</source><translation>Offsets</translation></message>
    <message><source>On the board</source><translation>Auf dem Board</translation></message>
    <message><source>On the heatmap</source><translation>Auf der Heatmap</translation></message>
    <message><source>On the time slider</source><translation>Auf der Zeitleiste</translation></message>
    <message><source>On the timeline</source><translation>Auf der Zeitachse</translation></message>
    <message><source>p99 latency exceeds</source><translation>Die p99-Latenz übersteigt</translation></message>
    <message><source>Open a data directory…</source><translation>Datenverzeichnis öffnen…</translation></message>
    <message><source>Opens its steps as a draft on the board (E)</source><translation>Öffnet seine Schritte als Entwurf auf dem Board (E)</translation></message>
    <message><source>Order of the shards</source><translation>Reihenfolge der Shards</translation></message>
    <message><source>owner</source><translation>Besitzer</translation></message>
    <message><source>p10</source><translation>p10</translation></message>
    <message><source>— p50 %1   ╌ p99 %2</source><translation>— p50 %1   ╌ p99 %2</translation></message>
    <message><source>p50 %1, p99 %2</source><translation>p50 %1, p99 %2</translation></message>
    <message><source>p90</source><translation>p90</translation></message>
    <message><source>Pages</source><translation>Seiten</translation></message>
    <message><source>Pause, live</source><translation>Pause, live</translation></message>
    <message><source>Paused at %1 UTC</source><translation>Pause um %1 UTC</translation></message>
    <message><source>Picture (*.png);;Drawing (*.svg);;Table (*.csv)</source><translation>Bild (*.png);;Zeichnung (*.svg);;Tabelle (*.csv)</translation></message>
    <message><source>pinned</source><translation>fixiert</translation></message>
    <message><source>Plan</source><translation>Plan</translation></message>
    <message><source>plan</source><translation>Plan</translation></message>
    <message><source>plan %1 finished: %2</source><translation>Plan %1 beendet: %2</translation></message>
    <message><source>plan %1 started: %2</source><translation>Plan %1 begonnen: %2</translation></message>
    <message><source>plan changed</source><translation>Plan geändert</translation></message>
    <message><source>Planner</source><translation>Planer</translation></message>
    <message><source>Plans</source><translation>Pläne</translation></message>
    <message><source>Simulates its steps on the last minute's load (R)</source><translation>Spielt seine Schritte mit der Last der letzten Minute durch (R)</translation></message>
    <message><source>Simulates the steps on the last minute's load (R)</source><translation>Spielt die Schritte mit der Last der letzten Minute durch (R)</translation></message>
    <message><source>policy</source><translation>Strategie</translation></message>
    <message><source>Predicted</source><translation>Prognose</translation></message>
    <message><source>Predicted load</source><translation>Lastprognose</translation></message>
    <message><source>%1 UTC: %2</source><translation>%1 UTC: %2</translation></message>
    <message><source>(p10 %1, p90 %2)</source><translation>(p10 %1, p90 %2)</translation></message>
    <message><source>Alert limit</source><translation>Alarmgrenze</translation></message>
    <message><source>Click or drag to show the past or the forecast</source><translation>Klicken oder ziehen, um die Vergangenheit oder die Prognose zu zeigen</translation></message>
    <message><source>Custom range…</source><translation>Eigener Zeitraum…</translation></message>
    <message><source>Data since %1</source><translation>Daten seit %1</translation></message>
    <message><source>Engine down for %1</source><translation>Engine aus für %1</translation></message>
    <message><source>Forecast for %1 UTC</source><translation>Prognose für %1 UTC</translation></message>
    <message><source>Forecast for %1 UTC, %2 from now, with the shards on their current nodes.</source><translation>Prognose für %1 UTC, in %2, mit den Shards auf ihren aktuellen Knoten.</translation></message>
    <message><source>From %1 UTC</source><translation>Ab %1 UTC</translation></message>
    <message><source>History unavailable</source><translation>Verlauf nicht verfügbar</translation></message>
    <message><source>Lag of the job</source><translation>Rückstand des Jobs</translation></message>
    <message><source>Lag of the job, records</source><translation>Rückstand des Jobs, Records</translation></message>
    <message><source>Last %1 days</source><translation>Letzte %1 Tage</translation></message>
    <message><source>Last %1 hours</source><translation>Letzte %1 Stunden</translation></message>
    <message><source>Last %1 minutes</source><translation>Letzte %1 Minuten</translation></message>
    <message><source>Latency of the job</source><translation>Latenz des Jobs</translation></message>
    <message><source>Length: %1</source><translation>Dauer: %1</translation></message>
    <message><source>Load forecast</source><translation>Lastprognose</translation></message>
    <message><source>Load of the shard, newest first</source><translation>Last des Shards, neueste zuerst</translation></message>
    <message><source>Loading history…</source><translation>Verlauf wird geladen…</translation></message>
    <message><source>No contact for %1</source><translation>Kein Kontakt für %1</translation></message>
    <message><source>No history in this range</source><translation>Kein Verlauf im Zeitraum</translation></message>
    <message><source>Nodes planned by then: %1.</source><translation>Bis dahin geplante Knoten: %1.</translation></message>
    <message><source>Not forecast</source><translation>Keine Prognose</translation></message>
    <message><source>Not recorded for %1</source><translation>Nicht aufgezeichnet für %1</translation></message>
    <message><source>Show range</source><translation>Zeitraum zeigen</translation></message>
    <message><source>The end must be after the start.</source><translation>Das Ende muss nach dem Beginn liegen.</translation></message>
    <message><source>The start must be before the latest data.</source><translation>Der Beginn muss vor den neuesten Daten liegen.</translation></message>
    <message><source>There is no data for %1 UTC. %2.</source><translation>Für %1 UTC gibt es keine Daten. %2.</translation></message>
    <message><source>Throughput of the job</source><translation>Durchsatz des Jobs</translation></message>
    <message><source>Throughput of the job, records/s</source><translation>Durchsatz des Jobs, Records/s</translation></message>
    <message><source>Time range of all pages</source><translation>Zeitraum aller Seiten</translation></message>
    <message><source>forecast load %1</source><translation>prognostizierte Last %1</translation></message>
    <message><source>load %1, %2</source><translation>Last %1, %2</translation></message>
    <message><source>no history</source><translation>kein Verlauf</translation></message>
    <message><source>— capacity %1</source><translation>— Kapazität %1</translation></message>
    <message><source>╌ forecast %1</source><translation>╌ Prognose %1</translation></message>
    <message><source>CPU</source><translation>CPU</translation></message>
    <message><source>Production</source><translation>Produktion</translation></message>
    <message><source>Target</source><translation>Ziel</translation></message>
    <message><source>Proposal %1: %2; a plan would reduce it to %3.</source><translation>Vorschlag %1: %2; ein Plan brächte ihn auf %3.</translation></message>
    <message><source>Proposals</source><translation>Vorschläge</translation></message>
    <message><source>Proposals, newest first</source><translation>Vorschläge, neueste zuerst</translation></message>
    <message><source>Job load and capacity, with declared events only</source><translation>Last und Kapazität, nur mit angekündigten Ereignissen</translation></message>
    <message><source>not forecast</source><translation>nicht vorhergesagt</translation></message>
    <message><source>Load peak from %1</source><translation>Lastspitze ab %1</translation></message>
    <message><source>Load is forecast to stay near %1 for the next %2.</source><translation>Die Last bleibt laut Prognose für %2 bei etwa %1.</translation></message>
    <message><source>The 24-hour forecast needs 3 h of load history and starts in %1.</source><translation>Die 24-Stunden-Prognose braucht 3 h Lastverlauf und beginnt in %1.</translation></message>
    <message><source>There is no 24-hour forecast: the predictor is starting or turned off.</source><translation>Keine 24-Stunden-Prognose: Der Prädiktor startet oder ist aus.</translation></message>
    <message><source>The 24-hour forecast starts when more load has been recorded.</source><translation>Die 24-Stunden-Prognose beginnt, wenn mehr Last aufgezeichnet ist.</translation></message>
    <message><source>Autoscaling follows measured load until the predictor answers.</source><translation>Die Autoskalierung folgt der gemessenen Last, bis der Prädiktor antwortet.</translation></message>
    <message><source>Autoscaling follows measured load until there are 36 h of history.</source><translation>Die Autoskalierung folgt der gemessenen Last, bis 36 h Verlauf vorliegen.</translation></message>
    <message><source>Autoscaling follows measured load, because the forecast saved too little in a replay.</source><translation>Die Autoskalierung folgt der gemessenen Last, weil die Prognose in der Simulation zu wenig sparte.</translation></message>
    <message><source>Autoscaling follows measured load, because the forecast recently did worse.</source><translation>Die Autoskalierung folgt der gemessenen Last, weil die Prognose zuletzt schlechter war.</translation></message>
    <message><source>No change of the node count is planned.</source><translation>Keine Änderung der Knotenzahl geplant.</translation></message>
    <message><source>Load exceeds the capacity by %1 UTC. Add nodes or turn on autoscaling on the Cluster page.</source><translation>Die Last übersteigt die Kapazität bis %1 UTC. Auf der Seite Cluster Knoten hinzufügen oder die Autoskalierung einschalten.</translation></message>
    <message><source>The current nodes are enough for the forecast load.</source><translation>Die vorhandenen Knoten reichen für die erwartete Last.</translation></message>
    <message><source>%1 of a node</source><translation>%1 eines Knotens</translation></message>
    <message><source>%1 nodes</source><translation>%1 Knoten</translation></message>
    <message><source>Prepare %1</source><translation>%1 vorbereiten</translation></message>
    <message><source>Scale from %1 nodes to 1</source><translation>Von %1 Knoten auf 1 skalieren</translation></message>
    <message><source>There is no forecast while the job is not running.</source><translation>Solange der Job nicht läuft, gibt es keine Prognose.</translation></message>
    <message><source>%1 simulated time</source><translation>%1 simulierter Zeit</translation></message>
    <message><source>Fix the error shown above, then try again.</source><translation>Beheben Sie den oben genannten Fehler und versuchen Sie es erneut.</translation></message>
    <message><source>Load is forecast to peak at %1 around %2, in %3.</source><translation>Lastspitze von %1 gegen %2 erwartet, in %3.</translation></message>
    <message><source>Load is forecast to fall to %1 by %2, in %3.</source><translation>Die Last fällt laut Prognose bis %2 auf %1, in %3.</translation></message>
    <message><source>In progress: %1, ready around %2.</source><translation>Läuft: %1, bereit gegen %2.</translation></message>
    <message><source>Next action: %1 around %2.</source><translation>Nächste Aktion: %1 gegen %2.</translation></message>
    <message><source>A node failed; its shards recovered in %1</source><translation>Ein Knoten fiel aus; seine Shards waren nach %1 wiederhergestellt</translation></message>
    <message><source>%1 the load is expected until %2</source><translation>Bis %2 wird %1 so viel Last erwartet</translation></message>
    <message><source>Proposal %1</source><translation>Vorschlag %1</translation></message>
    <message><source>Job load and capacity</source><translation>Last und Kapazität des Jobs</translation></message>
    <message><source>or dashed: estimated</source><translation>oder gestrichelt: geschätzt</translation></message>
    <message><source>Written</source><translation>Geschrieben</translation></message>
    <message><source>Unit</source><translation>Einheit</translation></message>
    <message><source>This job: %1. With one interval of %2: %3.</source><translation>Dieser Job: %1. Mit einem Intervall von %2: %3.</translation></message>
    <message><source>This job</source><translation>Dieser Job</translation></message>
    <message><source>This chart starts after two minutes of input.</source><translation>Dieses Diagramm beginnt nach zwei Minuten Eingabe.</translation></message>
    <message><source>The job is starting.</source><translation>Der Job startet.</translation></message>
    <message><source>The intervals are set for far more load than arrives, or the recovery target is too short. Explain (Y) shows which. If this lasts, raise the target or choose a fixed interval under Interval policy.</source><translation>Die Intervalle sind für weit mehr Last ausgelegt als eintrifft, oder das Wiederherstellungsziel ist zu kurz. Erklären (Y) zeigt die Ursache. Hält das an, erhöhen Sie das Ziel oder wählen Sie unter Intervallstrategie ein festes Intervall.</translation></message>
    <message><source>The interval is fixed, so the forecast does not affect it.</source><translation>Das Intervall ist fest; die Prognose beeinflusst es nicht.</translation></message>
    <message><source>The fixed interval is the longest that recovers as fast at the last hour's peak.</source><translation>Das feste Intervall ist das längste, das bei der Spitze der letzten Stunde ebenso schnell wiederherstellt.</translation></message>
    <message><source>The evening is over. The job keeps running: try the other pages.</source><translation>Der Abend ist vorbei. Der Job läuft weiter: Sehen Sie sich die anderen Seiten an.</translation></message>
    <message><source>The engine is not following the forecast at the moment.</source><translation>Die Engine folgt der Prognose gerade nicht.</translation></message>
    <message><source>The comparison with one fixed interval needs 20 s of steady input.</source><translation>Der Vergleich mit einem festen Intervall braucht 20 s stetige Eingabe.</translation></message>
    <message><source>The clock waits for the job and its nodes to start.</source><translation>Die Uhr wartet auf den Start des Jobs und seiner Knoten.</translation></message>
    <message><source>The clock waits for the forecast. The model is learning.</source><translation>Die Uhr wartet auf die Prognose. Das Modell lernt.</translation></message>
    <message><source>Stop cluster and return</source><translation>Cluster stoppen und zurück</translation></message>
    <message><source>Simulated time: one hour passes in %1</source><translation>Simulierte Zeit: Eine Stunde vergeht in %1</translation></message>
    <message><source>Scaling</source><translation>Skalierung</translation></message>
    <message><source>Saved</source><translation>Gespart</translation></message>
    <message><source>Repeating yesterday</source><translation>Gestern wiederholen</translation></message>
    <message><source>Repeating the last value</source><translation>Letzten Wert wiederholen</translation></message>
    <message><source>Repeat on a real cluster</source><translation>Auf echtem Cluster wiederholen</translation></message>
    <message><source>Records per second</source><translation>Records pro Sekunde</translation></message>
    <message><source>Reactive scaling is this autoscaler without a forecast, simulated on the same load with the same history, limits, start-up time and lateness target.</source><translation>Reaktive Skalierung ist dieselbe Autoskalierung ohne Prognose, simuliert mit gleicher Last, Historie, Startdauer, gleichen Grenzen und gleichem Verspätungsziel.</translation></message>
    <message><source>Reactive scaling</source><translation>Reaktive Skalierung</translation></message>
    <message><source>Play again</source><translation>Noch einmal</translation></message>
    <message><source>Plain or solid: measured</source><translation>Schlicht oder durchgezogen: gemessen</translation></message>
    <message><source>Per second</source><translation>Pro Sekunde</translation></message>
    <message><source>Over %1</source><translation>Über %1</translation></message>
    <message><source>Nothing yet: the forecast has not changed the node count.</source><translation>Noch nichts: Die Prognose hat die Knotenzahl nicht geändert.</translation></message>
    <message><source>Nothing yet: autoscaling is off (see Cluster, Machines).</source><translation>Noch nichts: Die Autoskalierung ist aus (siehe Cluster, Maschinen).</translation></message>
    <message><source>Node-hours saved</source><translation>Gesparte Knotenstunden</translation></message>
    <message><source>Node-hours</source><translation>Knotenstunden</translation></message>
    <message><source>No node was ordered.</source><translation>Es wurde kein Knoten bestellt.</translation></message>
    <message><source>Late records (waited over %1)</source><translation>Verspätete Records (über %1 gewartet)</translation></message>
    <message><source>Input is forecast to peak at %1 around %2.</source><translation>Erwartet wird eine Spitze von %1 gegen %2.</translation></message>
    <message><source>Input is forecast at %1 for the next %2.</source><translation>Erwartet werden %1 für die nächsten %2.</translation></message>
    <message><source>Forecast, %1 ahead</source><translation>Prognose, %1 voraus</translation></message>
    <message><source>Forecast error</source><translation>Prognosefehler</translation></message>
    <message><source>Forecast by the linear model: LibTorch or its network is missing.</source><translation>Prognose des linearen Modells: LibTorch oder sein Netz fehlt.</translation></message>
    <message><source>Forecast by the linear model, which beat the TorchScript network.</source><translation>Prognose des linearen Modells, das besser war als das TorchScript-Netz.</translation></message>
    <message><source>Forecast by the TorchScript network.</source><translation>Prognose des TorchScript-Netzes.</translation></message>
    <message><source>Fixed at %1</source><translation>Fest: %1</translation></message>
    <message><source>Extra node-hours</source><translation>Zusätzliche Knotenstunden</translation></message>
    <message><source>Extra</source><translation>Zusätzlich</translation></message>
    <message><source>Each node is a machine. Closing this demo stops them all.</source><translation>Jeder Knoten ist eine Maschine. Das Schließen der Demo stoppt alle.</translation></message>
    <message><source>Detect and load</source><translation>Erkennen und laden</translation></message>
    <message><source>Demand quadrupled, and a node was killed. Its shards recovered in %1 of real time.</source><translation>Die Nachfrage vervierfachte sich, und ein Knoten wurde beendet. Seine Shards liefen nach %1 Echtzeit wieder.</translation></message>
    <message><source>Demand has quadrupled. Next, the demo kills a node.</source><translation>Die Nachfrage hat sich vervierfacht. Gleich beendet die Demo einen Knoten.</translation></message>
    <message><source>Backtest over %1</source><translation>Backtest über %1</translation></message>
    <message><source>Arrived</source><translation>Eingetroffen</translation></message>
    <message><source>An evening in an online shop.</source><translation>Ein Abend in einem Online-Shop.</translation></message>
    <message><source>A record is late if it waits longer than %1.</source><translation>Ein Record ist verspätet, wenn er länger als %1 wartet.</translation></message>
    <message><source>A node takes %1 to start. The first was ordered at %2 for measured load, not by the forecast.</source><translation>Ein Knoten startet in %1. Der erste wurde um %2 wegen gemessener Last bestellt, nicht wegen der Prognose.</translation></message>
    <message><source>A node takes %1 to start. From %2, the engine orders nodes for the load that it expects.</source><translation>Ein Knoten startet in %1. Ab %2 bestellt die Engine Knoten für die erwartete Last.</translation></message>
    <message><source>A SQL job totals a shop's sales. The predictor learns the evening peak from twelve generated days.</source><translation>Ein SQL-Job summiert die Umsätze eines Shops. Die Prognose lernt die Abendspitze aus zwölf erzeugten Tagen.</translation></message>
    <message><source>= Recovery time</source><translation>= Wiederherstellung</translation></message>
    <message><source>4. Compare</source><translation>4. Vergleichen</translation></message>
    <message><source>3. Serve the peak</source><translation>3. Spitze bedienen</translation></message>
    <message><source>2. Scale ahead</source><translation>2. Vorab skalieren</translation></message>
    <message><source>1. Forecast</source><translation>1. Vorhersagen</translation></message>
    <message><source>+ Replay an interval</source><translation>+ Intervall nachspielen</translation></message>
    <message><source>%1 with reactive scaling</source><translation>%1 mit reaktiver Skalierung</translation></message>
    <message><source>%1 of the records were late, against %2.</source><translation>%1 der Records waren verspätet, gegenüber %2.</translation></message>
    <message><source>%1 more node-hours than reactive scaling in %2.</source><translation>%1 Knotenstunden mehr als reaktive Skalierung in %2.</translation></message>
    <message><source>%1 if reactive</source><translation>%1 wenn reaktiv</translation></message>
    <message><source>%1 fewer node-hours than reactive scaling in %2.</source><translation>%1 Knotenstunden weniger als reaktive Skalierung in %2.</translation></message>
    <message><source>%1 checkpoints/s, %2, recovery %3</source><translation>%1 Checkpoints/s, %2, Wiederherstellung %3</translation></message>
    <message><source>%1 checkpoints/s at low load</source><translation>%1 Checkpoints/s bei geringer Last</translation></message>
    <message><source>Would reactive scaling have done as well?</source><translation>Wäre reaktive Skalierung ebenso gut gewesen?</translation></message>
    <message><source>The job is not keeping up. Records that still wait are not counted yet.</source><translation>Der Job kommt nicht nach. Wartende Records sind noch nicht gezählt.</translation></message>
    <message><source>Nodes take time to start, so they must be ordered early.</source><translation>Knoten brauchen Zeit zum Starten und müssen daher früh bestellt werden.</translation></message>
    <message><source>Demand will quadruple, and a node will be killed.</source><translation>Die Nachfrage wird sich vervierfachen, und ein Knoten wird beendet.</translation></message>
    <message><source>Older or imported load is shifted by whole weeks.</source><translation>Ältere oder importierte Last ist um ganze Wochen verschoben.</translation></message>
    <message><source>%1 (%2 checkpoints/s, highest recovery estimate %3)</source><translation>%1 (%2 Checkpoints/s, höchste geschätzte Wiederherstellungszeit %3)</translation></message>
    <message><source>Horizon</source><translation>Horizont</translation></message>
    <message><source>Load, forecast and capacity appear here while the job is running.</source><translation>Last, Prognose und Kapazität erscheinen hier, solange der Job läuft.</translation></message>
    <message><source>Models</source><translation>Modelle</translation></message>
    <message><source>Forecast details</source><translation>Details der Prognose</translation></message>
    <message><source>Expected next</source><translation>Als Nächstes erwartet</translation></message>
    <message><source>There is no forecast without a connection to a running job.</source><translation>Ohne Verbindung zu einem laufenden Job gibt es keine Prognose.</translation></message>
    <message><source>Proposals (1 open)</source><translation>Vorschläge (1 offen)</translation></message>
    <message><source>Each load peak gets a card here: when it was forecast, when the engine acted, and how late records were with and without prediction.</source><translation>Jede Lastspitze erhält hier eine Karte: wann sie vorhergesagt wurde, wann die Engine handelte und wie verspätet Records mit und ohne Prognose waren.</translation></message>
    <message><source>Turn on autoscaling on the Cluster page.</source><translation>Die Autoskalierung auf der Seite Cluster einschalten.</translation></message>
    <message><source>did not happen</source><translation>nicht eingetreten</translation></message>
    <message><source>not yet</source><translation>noch nicht</translation></message>
    <message><source>%1 ahead</source><translation>%1 vorher</translation></message>
    <message><source>%1 after the load</source><translation>%1 nach der Last</translation></message>
    <message><source>%1 of real time</source><translation>%1 Echtzeit</translation></message>
    <message><source>A node failed at %1. Recovery took %2</source><translation>Um %1 fiel ein Knoten aus. Die Wiederherstellung dauerte %2</translation></message>
    <message><source>%1, within the %2 target.</source><translation>%1 und hielt das Ziel von %2 ein.</translation></message>
    <message><source>%1 and missed the %2 target.</source><translation>%1 und verfehlte das Ziel von %2.</translation></message>
    <message><source>Ended %1, %2</source><translation>Beendet %1, %2</translation></message>
    <message><source>In progress</source><translation>Läuft</translation></message>
    <message><source>Extra nodes not needed</source><translation>Zusätzliche Knoten unnötig</translation></message>
    <message><source>Peak expected</source><translation>Spitze erwartet</translation></message>
    <message><source>Declared at</source><translation>Angekündigt um</translation></message>
    <message><source>Forecast at</source><translation>Vorhergesagt um</translation></message>
    <message><source>Acted at</source><translation>Gehandelt um</translation></message>
    <message><source>First node ready at</source><translation>Erster Knoten um</translation></message>
    <message><source>Load arrived at</source><translation>Last kam um</translation></message>
    <message><source>Peak on %1</source><translation>Spitze auf %1</translation></message>
    <message><source>Shard ready at</source><translation>Shard bereit um</translation></message>
    <message><source>Reactive action at</source><translation>Reaktive Aktion um</translation></message>
    <message><source>shards prepared: %1</source><translation>vorbereitete Shards: %1</translation></message>
    <message><source>24-hour forecast</source><translation>24-Stunden-Prognose</translation></message>
    <message><source>In use</source><translation>Verwendet</translation></message>
    <message><source>Not in use</source><translation>Nicht verwendet</translation></message>
    <message><source>Load history</source><translation>Lastverlauf</translation></message>
    <message><source>Lead time</source><translation>Vorlauf</translation></message>
    <message><source>measured</source><translation>gemessen</translation></message>
    <message><source>assumed</source><translation>angenommen</translation></message>
    <message><source>Model: %1</source><translation>Modell: %1</translation></message>
    <message><source>In a replay of %1, the forecast needed %2 fewer node-hours than reactive scaling.</source><translation>In einer Simulation über %1 brauchte die Prognose %2 weniger Knotenstunden als reaktive Skalierung.</translation></message>
    <message><source>In a replay of %1, the forecast needed %2 more node-hours than reactive scaling.</source><translation>In einer Simulation über %1 brauchte die Prognose %2 mehr Knotenstunden als reaktive Skalierung.</translation></message>
    <message><source>The lead time runs from ordering a node to its first live shard.</source><translation>Der Vorlauf reicht von der Anforderung eines Knotens bis zu seinem ersten laufenden Shard.</translation></message>
    <message><source>No forecast has been scored yet.</source><translation>Noch keine Prognose bewertet.</translation></message>
    <message><source>Forecast error is %1 below a moving average.</source><translation>Der Prognosefehler liegt %1 unter dem eines gleitenden Mittels.</translation></message>
    <message><source>Forecast error is %1 above a moving average.</source><translation>Der Prognosefehler liegt %1 über dem eines gleitenden Mittels.</translation></message>
    <message><source>%1 of the loads stayed below p90.</source><translation>%1 der Lastwerte blieben unter p90.</translation></message>
    <message><source>Forecaster weights: %1</source><translation>Gewichte der Verfahren: %1</translation></message>
    <message><source>Split %1</source><translation>%1 teilen</translation></message>
    <message><source>Move %1 shards</source><translation>%1 Shards verschieben</translation></message>
    <message><source>Re-shard in %1 steps</source><translation>In %1 Schritten neu aufteilen</translation></message>
    <message><source>Helped</source><translation>Hat geholfen</translation></message>
    <message><source>Not enough</source><translation>Reichte nicht</translation></message>
    <message><source>Not needed</source><translation>War unnötig</translation></message>
    <message><source>Did not help</source><translation>Half nicht</translation></message>
    <message><source>Awaiting decision</source><translation>Entscheidung offen</translation></message>
    <message><source>Rejected</source><comment>proposal</comment><translation>Abgelehnt</translation></message>
    <message><source>Withdrawn</source><translation>Zurückgezogen</translation></message>
    <message><source>Expired</source><translation>Abgelaufen</translation></message>
    <message><source>Applied ahead of the expected load.</source><translation>Vor der erwarteten Last angewendet.</translation></message>
    <message><source>Afterwards the busiest node was at %1, against %2 without the plan.</source><translation>Danach lag der vollste Knoten bei %1, gegenüber %2 ohne den Plan.</translation></message>
    <message><source>%1 (%2 on the chart)</source><translation>%1 (%2 im Diagramm)</translation></message>
    <message><source>Proposal %1, as of %2: %3 With the plan: %4.</source><translation>Vorschlag %1, Stand %2: %3 Mit dem Plan: %4.</translation></message>
    <message><source>Accept the open proposal</source><translation>Offenen Vorschlag annehmen</translation></message>
    <message><source>Reject the open proposal</source><translation>Offenen Vorschlag ablehnen</translation></message>
    <message><source>No proposals. Unless the planner is off, it makes one when a node is forecast to reach 80 % of capacity.</source><translation>Keine Vorschläge. Ist der Planer an, entsteht einer, wenn ein Knoten laut Prognose 80 % seiner Kapazität erreicht.</translation></message>
    <message><source>Forecast: %1 (%2 to %3)</source><translation>Prognose: %1 (%2 bis %3)</translation></message>
    <message><source>Planned</source><translation>Geplant</translation></message>
    <message><source>Node failure</source><translation>Knotenausfall</translation></message>
    <message><source>Capacity: %1, above the scale</source><translation>Kapazität: %1, oberhalb der Skala</translation></message>
    <message><source>1 node</source><translation>1 Knoten</translation></message>
    <message><source>Selected time</source><translation>Gewählte Zeit</translation></message>
    <message><source>Lead time %1</source><translation>Vorlauf %1</translation></message>
    <message><source>propose</source><translation>vorschlagen</translation></message>
    <message><source>&amp;Quit</source><translation>&amp;Beenden</translation></message>
    <message><source>Raft</source><translation>Raft</translation></message>
    <message><source>Rate</source><translation>Rate</translation></message>
    <message><source>read from the source as offset %1</source><translation>aus der Quelle gelesen als Offset %1</translation></message>
    <message><source>Read results</source><translation>Ergebnisse lesen</translation></message>
    <message><source>Read-only</source><translation>Nur lesen</translation></message>
    <message><source>read-only</source><translation>nur lesen</translation></message>
    <message><source>Read-only. Arrows: select   T: table</source><translation>Nur lesen. Pfeile: auswählen   T: Tabelle</translation></message>
    <message><source>Reading the checkpoints and the records after them…</source><translation>Die Checkpoints und was danach kam werden gelesen…</translation></message>
    <message><source>Received</source><translation>Empfangen</translation></message>
    <message><source>Record the loaded history</source><translation>Den geladenen Verlauf aufzeichnen</translation></message>
    <message><source>recorded</source><translation>aufgezeichnet</translation></message>
    <message><source>Recording (*.fsrec)</source><translation>Aufzeichnung (*.fsrec)</translation></message>
    <message><source>Save a recording…</source><translation>Aufzeichnung speichern…</translation></message>
    <message><source>Records</source><translation>Records</translation></message>
    <message><source>Group by</source><translation>Gruppieren nach</translation></message>
    <message><source>Records replayed</source><translation>Records im Replay</translation></message>
    <message><source>Records waiting</source><translation>Wartende Records</translation></message>
    <message><source>Records/s</source><translation>Records/s</translation></message>
    <message><source>Records: %1 on average, %2 at most. The highest p99 was %3.</source><translation>Records: im Mittel %1, höchstens %2. Das langsamste p99 war %3.</translation></message>
    <message><source>Recoveries</source><translation>Wiederherstellungen</translation></message>
    <message><source>Recoveries (%1)</source><translation>Wiederherstellungen (%1)</translation></message>
    <message><source>Recoveries, newest first</source><translation>Wiederherstellungen, neueste zuerst</translation></message>
    <message><source>recovery: detect, load, replay</source><translation>Wiederherstellung: erkannt, geladen, Replay</translation></message>
    <message><source>Reduce motion</source><translation>Weniger Bewegung</translation></message>
    <message><source>refused: %1</source><translation>abgelehnt: %1</translation></message>
    <message><source>Rehearse</source><translation>Durchspielen</translation></message>
    <message><source>Rehearse the open proposal</source><translation>Offenen Vorschlag durchspielen</translation></message>
    <message><source>Rehearsed on the loads of the last %1 s</source><translation>Durchgespielt mit der Last der letzten %1 s</translation></message>
    <message><source>Reject</source><translation>Ablehnen</translation></message>
    <message><source>Reject proposal %1</source><translation>Vorschlag %1 ablehnen</translation></message>
    <message><source>Replay</source><translation>Replay</translation></message>
    <message><source>Replayed</source><translation>Nachgeholt</translation></message>
    <message><source>replays %1 records</source><translation>Replay von %1 Records</translation></message>
    <message><source>self</source><translation>selbst</translation></message>
    <message><source>Restore default layout</source><translation>Anordnung zurücksetzen</translation></message>
    <message><source>Results</source><translation>Ergebnisse</translation></message>
    <message><source>Results by key</source><translation>Ergebnisse nach Schlüssel</translation></message>
    <message><source>Role</source><translation>Rolle</translation></message>
    <message><source>Rows</source><translation>Zeilen</translation></message>
    <message><source>Rows of the drawer</source><translation>Zeilen der Leiste</translation></message>
    <message><source>Rows written</source><translation>Zeilen geschrieben</translation></message>
    <message><source>Run a drill</source><translation>Übung starten</translation></message>
    <message><source>● running</source><translation>● läuft</translation></message>
    <message><source>● running, not connected</source><translation>● läuft, nicht verbunden</translation></message>
    <message><source>Save the layout</source><translation>Anordnung speichern</translation></message>
    <message><source>Save current layout as…</source><translation>Aktuelle Anordnung speichern als…</translation></message>
    <message><source>Save this page…</source><translation>Diese Seite speichern…</translation></message>
    <message><source>Save this page</source><translation>Diese Seite speichern</translation></message>
    <message><source>Saved to %1</source><translation>Gespeichert: %1</translation></message>
    <message><source>Saves the rows shown, with the filters applied</source><translation>Speichert die gezeigten Zeilen, so wie gefiltert</translation></message>
    <message><source>Scale</source><translation>Skala</translation></message>
    <message><source>Search by</source><translation>Suchen nach</translation></message>
    <message><source>Select a shard first: click its card, or use the arrow keys.</source><translation>Erst einen Shard wählen: mit einem Klick auf seine Karte oder den Pfeilen.</translation></message>
    <message><source>Select several shards</source><translation>Mehrere Shards auswählen</translation></message>
    <message><source>Rewind %1 to checkpoint %2</source><translation>%1 auf Checkpoint %2 zurücksetzen</translation></message>
    <message><source>Set for all shards</source><translation>Für alle Shards setzen</translation></message>
    <message><source>Set interval…</source><translation>Intervall setzen…</translation></message>
    <message><source>Rewind the shard</source><translation>Shard zurücksetzen</translation></message>
    <message><source>Set the interval of %1 to %2</source><translation>Intervall von %1 auf %2 setzen</translation></message>
    <message><source>Set the interval policy to %1</source><translation>Intervallstrategie setzen: %1</translation></message>
    <message><source>Set the interval…</source><translation>Intervall setzen…</translation></message>
    <message><source>Rewind…</source><translation>Zurücksetzen…</translation></message>
    <message><source>Severity</source><translation>Schwere</translation></message>
    <message><source>Shard</source><translation>Shard</translation></message>
    <message><source>shard %1</source><translation>Shard %1</translation></message>
    <message><source>shard %1: %2</source><translation>Shard %1: %2</translation></message>
    <message><source>shard %1: %2, epoch %3</source><translation>Shard %1: %2, Epoche %3</translation></message>
    <message><source>Shards</source><translation>Shards</translation></message>
    <message><source>Shards with hits</source><translation>Shards mit Treffern</translation></message>
    <message><source>Share</source><translation>Anteil</translation></message>
    <message><source>← →, Shift</source><translation>← →, Umschalt</translation></message>
    <message><source>Shortcuts</source><translation>Tastenkürzel</translation></message>
    <message><source>Shorter checkpoint intervals or a standby reduce this time.</source><translation>Kürzere Checkpoint-Intervalle oder ein Standby senken das.</translation></message>
    <message><source>Reset zoom</source><translation>Zoom zurücksetzen</translation></message>
    <message><source>Show as charts</source><translation>Als Diagramme</translation></message>
    <message><source>Show as heatmap</source><translation>Als Heatmap</translation></message>
    <message><source>Show the proposal</source><translation>Vorschlag zeigen</translation></message>
    <message><source>Show as table</source><translation>Als Tabelle</translation></message>
    <message><source>Show as timeline</source><translation>Als Zeitachse</translation></message>
    <message><source>Zoom to selection</source><translation>Auf Auswahl zoomen</translation></message>
    <message><source>Show this moment</source><translation>Diesen Moment zeigen</translation></message>
    <message><source>Silence for an hour</source><translation>1 Stunde stumm</translation></message>
    <message><source>, silenced until %1</source><translation>, stumm bis %1</translation></message>
    <message><source>Alert since %1</source><translation>Alarm seit %1</translation></message>
    <message><source>Sink</source><translation>Senke</translation></message>
    <message><source>Size</source><translation>Größe</translation></message>
    <message><source>Size of the cards</source><translation>Größe der Karten</translation></message>
    <message><source>slots</source><translation>Slots</translation></message>
    <message><source>Slowest recovery</source><translation>Längste Wiederherstellung</translation></message>
    <message><source>Slowest first</source><translation>Langsamste zuerst</translation></message>
    <message><source>Snapshot</source><translation>Snapshot</translation></message>
    <message><source>Source</source><translation>Quelle</translation></message>
    <message><source>◑ source ended</source><translation>◑ Quelle zu Ende</translation></message>
    <message><source>Space, L</source><translation>Leertaste, L</translation></message>
    <message><source>split %1 → %2</source><translation>%1 teilen → %2</translation></message>
    <message><source>split %1, with the new shard on %2</source><translation>%1 teilen, der neue Shard auf %2</translation></message>
    <message><source>Split onto</source><translation>Teilen auf</translation></message>
    <message><source>Split…</source><translation>Teilen…</translation></message>
    <message><source>Staging</source><translation>Staging</translation></message>
    <message><source>Standby</source><translation>Standby</translation></message>
    <message><source>standby</source><translation>Standby</translation></message>
    <message><source>Use the default standby setting for %1</source><translation>Standby-Voreinstellung für %1 verwenden</translation></message>
    <message><source>Start</source><translation>Starten</translation></message>
    <message><source>◌ starting</source><translation>◌ startet</translation></message>
    <message><source>State</source><translation>Status</translation></message>
    <message><source>■ stopped</source><translation>■ gestoppt</translation></message>
    <message><source>◑ stopping</source><translation>◑ stoppt</translation></message>
    <message><source>Store</source><translation>Speichern</translation></message>
    <message><source>Stored data is damaged. Verify the data directory before you continue.</source><translation>Gespeicherte Daten sind beschädigt. Erst das Datenverzeichnis prüfen (verify).</translation></message>
    <message><source>Stream offset</source><translation>Offset im Stream</translation></message>
    <message><source>Stream offset to find</source><translation>Gesuchter Offset</translation></message>
    <message><source>Streams</source><translation>Streams</translation></message>
    <message><source>T: back to the board</source><translation>T: zurück zum Board</translation></message>
    <message><source>Tasks</source><translation>Aufgaben</translation></message>
    <message><source>Tasks %1</source><translation>Aufgaben %1</translation></message>
    <message><source>Term</source><translation>Term</translation></message>
    <message><source>term %1</source><translation>Term %1</translation></message>
    <message><source>Terms over time</source><translation>Terms über die Zeit</translation></message>
    <message><source>Autoscaling is off: the number of nodes stays as it is.</source><translation>Autoscaling ist aus: Die Zahl der Knoten bleibt unverändert.</translation></message>
    <message><source>The autoscaler is still measuring the load.</source><translation>Der Autoscaler misst noch die Last.</translation></message>
    <message><source>The wanted number of nodes follows the measured load.</source><translation>Die gewünschte Knotenzahl folgt der gemessenen Last.</translation></message>
    <message><source>The wanted number of nodes follows the backlog.</source><translation>Die gewünschte Knotenzahl folgt dem Rückstand.</translation></message>
    <message><source>The wanted number of nodes follows the forecast.</source><translation>Die gewünschte Knotenzahl folgt der Prognose.</translation></message>
    <message><source>The wanted number of nodes follows a declared peak.</source><translation>Die gewünschte Knotenzahl folgt einer angekündigten Spitze.</translation></message>
    <message><source>The wanted number of nodes follows the limits.</source><translation>Die gewünschte Knotenzahl folgt den Grenzen.</translation></message>
    <message><source>Autoscaling</source><translation>Autoscaling</translation></message>
    <message><source>Accept proposal</source><translation>Vorschlag annehmen</translation></message>
    <message><source>Revert</source><translation>Zurücksetzen</translation></message>
    <message><source>Apply settings</source><translation>Einstellungen anwenden</translation></message>
    <message><source>The clock runs %1 times faster: a node starts in %2 of real time.</source><translation>Die Uhr läuft %1-mal schneller: Ein Knoten startet in %2 Echtzeit.</translation></message>
    <message><source>Propose only</source><translation>Nur vorschlagen</translation></message>
    <message><source>Automatic</source><translation>Automatisch</translation></message>
    <message><source>Mode</source><translation>Modus</translation></message>
    <message><source>A record is late after</source><translation>Record verspätet nach</translation></message>
    <message><source>Late records allowed</source><translation>Erlaubt verspätet</translation></message>
    <message><source>The minimum must not exceed the maximum.</source><translation>Das Minimum darf das Maximum nicht überschreiten.</translation></message>
    <message><source>No setting has changed.</source><translation>Keine Einstellung wurde geändert.</translation></message>
    <message><source>Changes need a connection to a running engine.</source><translation>Änderungen brauchen eine Verbindung zu einer laufenden Engine.</translation></message>
    <message><source>This connection does not allow changes.</source><translation>Diese Verbindung erlaubt keine Änderungen.</translation></message>
    <message><source>Return to live to change the cluster.</source><translation>Zum Ändern des Clusters zur Live-Ansicht zurückkehren.</translation></message>
    <message><source>Shards recovered: %1, %2%3. Detection %4, checkpoint load %5, replay %6 (%7 records).</source><translation>Wiederhergestellte Shards: %1, %2%3. Erkennung %4, Laden des Checkpoints %5, Replay %6 (%7 Records).</translation></message>
    <message><source>Kill a node</source><translation>Knoten hart beenden</translation></message>
    <message><source>Restarts the node without warning, and measures how long its shards take to recover.</source><translation>Startet den Knoten ohne Vorwarnung neu und misst, wann seine Shards wiederhergestellt sind.</translation></message>
    <message><source>Leader failover</source><translation>Leader-Failover</translation></message>
    <message><source>Kills the Raft leader, and measures the time until a new leader runs the job.</source><translation>Beendet den Raft-Leader hart und misst, wann ein neuer Leader den Job führt.</translation></message>
    <message><source>Partition the leader</source><translation>Leader abtrennen</translation></message>
    <message><source>Disconnects the Raft leader from the other members for 2 s.</source><translation>Trennt den Raft-Leader für 2 s von den anderen Mitgliedern.</translation></message>
    <message><source>Slow down a disk</source><translation>Platte verlangsamen</translation></message>
    <message><source>Delays each write of a Raft member by 900 ms, for 10 s.</source><translation>Verzögert 10 s lang jeden Schreibvorgang eines Raft-Mitglieds um 900 ms.</translation></message>
    <message><source>Freeze a node</source><translation>Knoten einfrieren</translation></message>
    <message><source>Pauses the node for 2 s, and measures when its backlog is cleared.</source><translation>Hält den Knoten 2 s an und misst, wann sein Rückstand abgebaut ist.</translation></message>
    <message><source>Delay a buffer box</source><translation>Pufferbox verzögern</translation></message>
    <message><source>Withholds the node's input for 2 s, and measures when its backlog is cleared.</source><translation>Hält die Eingabe des Knotens 2 s zurück und misst, wann sein Rückstand abgebaut ist.</translation></message>
    <message><source>Lose a checkpoint</source><translation>Checkpoint verlieren</translation></message>
    <message><source>Invalidates the shard's latest checkpoint, and measures the time until the next one.</source><translation>Macht den neuesten Checkpoint des Shards ungültig und misst die Zeit bis zum nächsten.</translation></message>
    <message><source>Break the model</source><translation>Modell stören</translation></message>
    <message><source>Makes the model's forecasts wrong for 30 s, and reports the forecast error.</source><translation>Verfälscht die Prognosen des Modells für 30 s und meldet den Prognosefehler.</translation></message>
    <message><source>the current leader</source><translation>der aktuelle Leader</translation></message>
    <message><source>the forecast model</source><translation>das Prognosemodell</translation></message>
    <message><source>This drill needs several Raft members in one process.</source><translation>Diese Übung braucht mehrere Raft-Mitglieder in einem Prozess.</translation></message>
    <message><source>control resumed after %1</source><translation>Control lief nach %1 wieder</translation></message>
    <message><source>Failover drill at %1 UTC: %2.</source><translation>Failover-Übung um %1 UTC: %2.</translation></message>
    <message><source>Run drill</source><translation>Übung starten</translation></message>
    <message><source>Recovery target</source><translation>Wiederherstellungsziel</translation></message>
    <message><source>Choose a target</source><translation>Ziel wählen</translation></message>
    <message><source>Drill results</source><translation>Ergebnisse der Übungen</translation></message>
    <message><source>No drills yet. Run one to compare the measured recovery time with its target and forecast.</source><translation>Noch keine Übungen. Eine Übung vergleicht die gemessene Wiederherstellung mit Ziel und Prognose.</translation></message>
    <message><source>Add a machine</source><translation>Maschine hinzufügen</translation></message>
    <message><source>Join command</source><translation>Befehl zum Beitritt</translation></message>
    <message><source>Node: processes shards</source><translation>Node: verarbeitet Shards</translation></message>
    <message><source>Control and node: also votes</source><translation>Control und Node: stimmt auch ab</translation></message>
    <message><source>Edge, control and node: can also lead</source><translation>Edge, Control und Node: kann auch Leader sein</translation></message>
    <message><source>Rack or availability zone (optional)</source><translation>Rack oder Verfügbarkeitszone (optional)</translation></message>
    <message><source>Copy command</source><translation>Befehl kopieren</translation></message>
    <message><source>Enter a name for the machine.</source><translation>Einen Namen für die Maschine eingeben.</translation></message>
    <message><source>%1 has joined the cluster. Enter another name to add another machine.</source><translation>%1 ist dem Cluster beigetreten. Für eine weitere Maschine einen anderen Namen eingeben.</translation></message>
    <message><source>Create a join token to see the command.</source><translation>Ein Token erzeugen, um den Befehl zu sehen.</translation></message>
    <message><source>Enter the host and port at which the other machines reach this one, such as 10.0.0.4:7400.</source><translation>Host und Port eingeben, unter denen die anderen Maschinen diese erreichen, etwa 10.0.0.4:7400.</translation></message>
    <message><source>On a control machine, with DIR as its data directory:</source><translation>Auf einer Control-Maschine, mit DIR als ihrem Datenverzeichnis:</translation></message>
    <message><source>Copy the token file to the new machine, and run there:</source><translation>Die Token-Datei auf die neue Maschine kopieren und dort ausführen:</translation></message>
    <message><source>Run this on the new machine. The token is a secret and is valid for 24 hours.</source><translation>Auf der neuen Maschine ausführen. Das Token ist geheim und 24 Stunden gültig.</translation></message>
    <message><source>Only a control machine can create a token for these roles.</source><translation>Nur eine Control-Maschine kann ein Token für diese Rollen erzeugen.</translation></message>
    <message><source>etcd stores the control log and elects the leader.</source><translation>etcd speichert das Control-Log und wählt den Leader.</translation></message>
    <message><source>1 member: commits are durable on this machine only.</source><translation>1 Mitglied: Commits sind nur auf dieser Maschine gesichert.</translation></message>
    <message><source>No other member could take over.</source><translation>Kein anderes Mitglied könnte übernehmen.</translation></message>
    <message><source>etcd does not let you choose the leader.</source><translation>Mit etcd lässt sich der Leader nicht auswählen.</translation></message>
    <message><source>External members vote, but cannot run the job.</source><translation>Externe Mitglieder stimmen ab, können den Job aber nicht ausführen.</translation></message>
    <message><source>Select a follower to make it the leader.</source><translation>Einen Follower auswählen, um ihn zum Leader zu machen.</translation></message>
    <message><source>Term %1 began before the retained log.</source><translation>Term %1 begann vor dem aufbewahrten Log.</translation></message>
    <message><source>Term %1 began at %2 UTC.</source><translation>Term %1 begann um %2 UTC.</translation></message>
    <message><source>Term %1 began at %2 UTC, after %3 without a leader.</source><translation>Term %1 begann um %2 UTC, nach %3 ohne Leader.</translation></message>
    <message><source>No leader is recorded in this time range.</source><translation>In diesem Zeitraum ist kein Leader verzeichnet.</translation></message>
    <message><source>Shard map commits in this range: %1.</source><translation>Commits der Shard-Karte in diesem Zeitraum: %1.</translation></message>
    <message><source>leaving</source><translation>tritt aus</translation></message>
    <message><source>drained</source><translation>geleert</translation></message>
    <message><source>draining</source><translation>wird geleert</translation></message>
    <message><source>, protocol %1</source><translation>, Protokoll %1</translation></message>
    <message><source>Version</source><translation>Version</translation></message>
    <message><source>Add a machine…</source><translation>Maschine hinzufügen…</translation></message>
    <message><source>Drain</source><translation>Leeren</translation></message>
    <message><source>Remove</source><translation>Entfernen</translation></message>
    <message><source>Select a row with a node to drain or cordon it.</source><translation>Eine Zeile mit einem Knoten auswählen, um ihn zu leeren oder zu sperren.</translation></message>
    <message><source>Select a machine to drain, cordon or remove it.</source><translation>Eine Maschine auswählen, um sie zu leeren, zu sperren oder zu entfernen.</translation></message>
    <message><source>To remove the leader, first let another machine take over in the Raft tab.</source><translation>Um den Leader zu entfernen, zuerst im Tab Raft eine andere Maschine übernehmen lassen.</translation></message>
    <message><source>This machine is removed as soon as its shards have moved.</source><translation>Diese Maschine wird entfernt, sobald ihre Shards verschoben sind.</translation></message>
    <message><source>This job runs in one process, and its nodes are threads.</source><translation>Dieser Job läuft in einem Prozess, und seine Knoten sind Threads.</translation></message>
    <message><source>Nodes</source><translation>Knoten</translation></message>
    <message><source>Make leader</source><translation>Zum Leader</translation></message>
    <message><source>Failover drill</source><translation>Failover-Übung</translation></message>
    <message><source>Membership</source><translation>Mitgliedschaft</translation></message>
    <message><source>Add member %1</source><translation>Mitglied %1 hinzufügen</translation></message>
    <message><source>Remove member %1</source><translation>Mitglied %1 entfernen</translation></message>
    <message><source>Replace member %1</source><translation>Mitglied %1 ersetzen</translation></message>
    <message><source>Leader over time</source><translation>Leader im Zeitverlauf</translation></message>
    <message><source>unknown member</source><translation>unbekanntes Mitglied</translation></message>
    <message><source>commits</source><translation>Commits</translation></message>
    <message><source>Match index</source><translation>Match-Index</translation></message>
    <message><source>Test</source><translation>Test</translation></message>
    <message><source>This misses the recovery target: split or move the shard, or add a standby.</source><translation>Das verfehlt das Wiederherstellungsziel: den Shard teilen oder verschieben oder einen Standby hinzufügen.</translation></message>
    <message><source>The shard map has changed. Review the new state and try again.</source><translation>Die Shard-Karte hat sich geändert. Den neuen Stand ansehen, dann wiederholen.</translation></message>
    <message><source>Silences the selected alert, or all alerts, even if they recur</source><translation>Schaltet den gewählten Alarm oder alle stumm, auch wenn sie wiederkehren</translation></message>
    <message><source>Stops counting the selected alert, or all alerts</source><translation>Der gewählte Alarm oder alle werden nicht mehr gezählt</translation></message>
    <message><source>The data directory cannot be written. Check its permissions.</source><translation>Das Datenverzeichnis ist nicht beschreibbar. Die Rechte prüfen.</translation></message>
    <message><source>Free disk space is below</source><translation>Der freie Plattenplatz liegt unter</translation></message>
    <message><source>The disk is full. Free some space; the engine resumes automatically.</source><translation>Die Platte ist voll. Platz schaffen; die Engine macht von selbst weiter.</translation></message>
    <message><source>The request is invalid. Check its values.</source><translation>Die Anfrage ist ungültig. Die Werte prüfen.</translation></message>
    <message><source>The engine is not responding: the draft is kept until it does.</source><translation>Die Engine antwortet nicht: der Entwurf wartet darauf.</translation></message>
    <message><source>The engine does not support this request. Its version may differ.</source><translation>Die Engine kennt diese Anfrage nicht. Vielleicht ist es eine andere Version.</translation></message>
    <message><source>The engine has not reported the members of its control log.</source><translation>Die Engine hat die Mitglieder ihres Control-Logs nicht genannt.</translation></message>
    <message><source>The engine has stopped. All ingested records are safe, and the next start resumes from there.</source><translation>Die Engine steht. Was sie gelesen hat, ist sicher: der nächste Start macht dort weiter.</translation></message>
    <message><source>The engine is busy. Try again in a moment.</source><translation>Die Engine ist gerade beschäftigt. Gleich noch einmal versuchen.</translation></message>
    <message><source>an update from the engine is overdue</source><translation>eine Meldung der Engine ist überfällig</translation></message>
    <message><source>The highest value of each shard</source><translation>Der höchste Wert jedes Shards</translation></message>
    <message><source>The language changes at the next start.</source><translation>Die Sprache wechselt beim nächsten Start.</translation></message>
    <message><source>Set the thresholds that raise alerts</source><translation>Die Grenzwerte für Alarme festlegen</translation></message>
    <message><source>Fits the selected time range to the timeline (F)</source><translation>Die markierte Zeit füllt die Breite (F)</translation></message>
    <message><source>The operating system refused a read or a write. See the engine's log.</source><translation>Das Betriebssystem hat Lesen oder Schreiben verweigert. Mehr im Log der Engine.</translation></message>
    <message><source>The peer is not responding. Check that it is running and reachable.</source><translation>Die Gegenseite antwortet nicht. Läuft sie, und ist sie erreichbar?</translation></message>
    <message><source>The same checkpoints as a table</source><translation>Dieselben Checkpoints als Tabelle</translation></message>
    <message><source>the sink is not accepting rows</source><translation>die Senke nimmt ihre Zeilen nicht an</translation></message>
    <message><source>the source cannot be read</source><translation>die Quelle ist nicht lesbar</translation></message>
    <message><source>Worst-case recovery exceeds</source><translation>Die längste Wiederherstellung übersteigt</translation></message>
    <message><source>Their records wait in the buffer boxes until they are restored. Nothing is lost.</source><translation>Ihre Records warten in den Pufferboxen, bis sie wiederhergestellt sind. Nichts geht verloren.</translation></message>
    <message><source>Theme</source><translation>Farbschema</translation></message>
    <message><source>System theme</source><translation>Systemfarben</translation></message>
    <message><source>at that time</source><translation>damals</translation></message>
    <message><source>Arrow keys, comma and period move in time; End returns to live</source><translation>Danach führen Pfeile, Komma und Punkt durch die Zeit, Ende ist live</translation></message>
    <message><source>this console: %1</source><translation>diese Konsole: %1</translation></message>
    <message><source>Time</source><translation>Zeit</translation></message>
    <message><source>Time (UTC)</source><translation>Zeit (UTC)</translation></message>
    <message><source>Time shown</source><translation>Gezeigte Zeit</translation></message>
    <message><source>Timeline</source><translation>Zeitachse</translation></message>
    <message><source>Times are UTC</source><translation>Zeiten in UTC</translation></message>
    <message><source>To</source><translation>Auf</translation></message>
    <message><source>To (UTC)</source><translation>Bis (UTC)</translation></message>
    <message><source>To replay</source><translation>Für Replay</translation></message>
    <message><source>Measured</source><translation>Gemessen</translation></message>
    <message><source>Duration, max</source><translation>Längste Dauer</translation></message>
    <message><source>Duration, p50</source><translation>Dauer, p50</translation></message>
    <message><source>Duration, p95</source><translation>Dauer, p95</translation></message>
    <message><source>in progress</source><translation>läuft noch</translation></message>
    <message><source>Undo</source><translation>Rückgängig</translation></message>
    <message><source>Undo plan %1</source><translation>Plan %1 rückgängig machen</translation></message>
    <message><source>Undo the latest plan</source><translation>Neuesten Plan rückgängig machen</translation></message>
    <message><source>Undo the plan</source><translation>Plan rückgängig machen</translation></message>
    <message><source>Delivery latency</source><translation>Zustelllatenz</translation></message>
    <message><source> UTC</source><translation> UTC</translation></message>
    <message><source>✔ verified</source><translation>✔ geprüft</translation></message>
    <message><source>&amp;View</source><translation>&amp;Ansicht</translation></message>
    <message><source>Waiting for the first data</source><translation>Warten auf die ersten Daten</translation></message>
    <message><source>Move between cards; Shift extends the selection</source><translation>Von Karte zu Karte gehen; mit Umschalt dabei auswählen</translation></message>
    <message><source>▲ warning</source><translation>▲ Warnung</translation></message>
    <message><source>Warnings and errors</source><translation>Warnungen und Fehler</translation></message>
    <message><source>Watch</source><translation>Beobachten</translation></message>
    <message><source>Message</source><translation>Meldung</translation></message>
    <message><source>Description</source><translation>Beschreibung</translation></message>
    <message><source>Outcome</source><translation>Ergebnis</translation></message>
    <message><source>What changed</source><translation>Was sich geändert hat</translation></message>
    <message><source>Type a note; Enter saves it</source><translation>Notiz eingeben; Enter speichert sie</translation></message>
    <message><source>Metric</source><translation>Kennzahl</translation></message>
    <message><source>read from its files</source><translation>aus ihren Dateien gelesen</translation></message>
    <message><source>Metric shown on the cards</source><translation>Kennzahl auf den Karten</translation></message>
    <message><source>Preview of the change</source><translation>Vorschau der Änderung</translation></message>
    <message><source>Metric of the bottom chart</source><translation>Kennzahl des untersten Diagramms</translation></message>
    <message><source>Planner mode</source><translation>Modus des Planers</translation></message>
    <message><source>Action</source><translation>Aktion</translation></message>
    <message><source>The requested item does not exist. It may have been removed.</source><translation>Das Gesuchte gibt es nicht. Vielleicht wurde es inzwischen entfernt.</translation></message>
    <message><source>Alert thresholds</source><translation>Alarmgrenzen</translation></message>
    <message><source>Alert thresholds…</source><translation>Alarmgrenzen…</translation></message>
    <message><source>Record locations</source><translation>Fundorte der Records</translation></message>
    <message><source>Shows the buffer box, segment and checkpoints that contain the record</source><translation>In welcher Box, welchem Segment und welchen Checkpoints er ist</translation></message>
    <message><source>Explanation of %1</source><translation>Erklärung zu %1</translation></message>
    <message><source>Explanation of %1 at %2</source><translation>Erklärung zu %1 um %2</translation></message>
    <message><source>Explain %1</source><translation>%1 erklären</translation></message>
    <message><source>Explain (Y)</source><translation>Erklären (Y)</translation></message>
    <message><source>Explain the selected shard</source><translation>Gewählten Shard erklären</translation></message>
    <message><source>Explain the shard at that time</source><translation>Den Shard zu diesem Zeitpunkt erklären</translation></message>
    <message><source>when its input is committed</source><translation>sobald ihre Eingabe festgeschrieben ist</translation></message>
    <message><source>with the plan</source><translation>mit dem Plan</translation></message>
    <message><source>Words in the key, or =key</source><translation>Wörter im Schlüssel oder =Schlüssel</translation></message>
    <message><source>Rebuild the stream…</source><translation>Stream wiederherstellen…</translation></message>
    <message><source>Rebuild the stream</source><translation>Stream wiederherstellen</translation></message>
    <message><source>Writes the original stream to a file, together with a proof</source><translation>Schreibt den ursprünglichen Stream in eine Datei, zusammen mit einem Nachweis</translation></message>
    <message><source>Rebuilding: %1 % of the bytes</source><translation>Wiederherstellung: %1 % der Bytes</translation></message>
    <message><source>recent search</source><translation>zuletzt gesucht</translation></message>
    <message><source>Recent searches and hot keys</source><translation>Letzte Suchen und häufige Schlüssel</translation></message>
    <message><source>Another cluster is now at this address: its data directory is %1.</source><translation>Hier antwortet jetzt ein anderer Cluster: Sein Datenverzeichnis ist %1.</translation></message>
    <message><source>No results have been read for this cluster yet.</source><translation>Für diesen Cluster wurden noch keine Ergebnisse gelesen.</translation></message>
    <message><source>The engine shut down cleanly at %1. The console reconnects when it restarts.</source><translation>Die Engine endete ordentlich um %1. Die Konsole macht weiter, sobald sie wieder gestartet wird.</translation></message>
    <message><source>This is the log of member 0. Other members' logs are not read.</source><translation>Dies ist das Log von Mitglied 0. Die anderer Mitglieder werden nicht gelesen.</translation></message>
    <message><source>no data</source><translation>keine Daten</translation></message>
    <message><source>By class</source><translation>Nach Klasse</translation></message>
    <message><source>; previously: </source><translation>; zuvor: </translation></message>
    <message><source>Words in the key</source><translation>Wörter im Schlüssel</translation></message>
    <message><source>processing the remaining records</source><translation>der Rest wird abgearbeitet</translation></message>
    <message><source>Zoom and pan; Ctrl and the wheel zoom at the pointer</source><translation>Zoomen und verschieben; Strg und Mausrad zoomen am Zeiger</translation></message>
    <message><source>No plan can be undone</source><translation>Kein Plan lässt sich rückgängig machen</translation></message>
    <message><source>Drain…</source><translation>Leeren…</translation></message>
    <message><source>Cordon</source><translation>Sperren</translation></message>
    <message><source>Uncordon</source><translation>Freigeben</translation></message>
    <message><source>The node is down: its shards are being restored on the other nodes, and it is restarted.</source><translation>Der Knoten ist ausgefallen: seine Shards werden auf den anderen Knoten wiederhergestellt, und er startet neu.</translation></message>
    <message><source>The node has no shards, and gets none until you uncordon it.</source><translation>Der Knoten hat keine Shards und bekommt keine, bis er freigegeben wird.</translation></message>
    <message><source>The node has no shards: drag one here, or balance the nodes.</source><translation>Der Knoten hat keine Shards: einen hierher ziehen oder die Knoten ausgleichen.</translation></message>
    <message><source>%1 with %2</source><translation>%1 mit %2</translation></message>
    <message><source>Busiest shards: %1.</source><translation>Shards mit der höchsten Last: %1.</translation></message>
    <message><source>If it failed now, its last shard would recover in %1, replaying %2 records.</source><translation>Fiele er jetzt aus, wäre sein letzter Shard nach %1 wiederhergestellt, mit Replay von %2 Records.</translation></message>
    <message><source>The node is cordoned.</source><translation>Der Knoten ist gesperrt.</translation></message>
    <message><source>Stored in %1 at %2</source><translation>Gespeichert in %1 bei %2</translation></message>
    <message><source>Verifying files, checksums and links: %1 % of the bytes</source><translation>Dateien, Prüfsummen und Verweise werden geprüft: %1 % der Bytes</translation></message>
    <message><source>The stored data is damaged: %1</source><translation>Die gespeicherten Daten sind beschädigt: %1</translation></message>
    <message><source>Stop and close</source><translation>Beenden und schließen</translation></message>
    <message><source>Line</source><translation>Zeile</translation></message>
    <message><source>Rehearsing on a virtual cluster: %1 %</source><translation>Probe auf einem virtuellen Cluster: %1 %</translation></message>
    <message><source>1 record late</source><translation>1 Record verspätet</translation></message>
    <message><source>%1 records late</source><translation>%1 Records verspätet</translation></message>
    <message><source>Results over event time</source><translation>Ergebnisse über der Ereigniszeit</translation></message>
    <message><source>%1 to %2 UTC, one bar per %3</source><translation>%1 bis %2 UTC, ein Balken je %3</translation></message>
    <message><source>%1; hollow: still open</source><translation>%1; hohl: noch offen</translation></message>
    <message><source>%1 from %2 UTC: %3</source><translation>%1 ab %2 UTC: %3</translation></message>
    <message><source>still open</source><translation>noch offen</translation></message>
    <message><source>Number of rows</source><translation>Anzahl der Zeilen</translation></message>
    <message><source>%1, total per bar</source><translation>%1, Summe je Balken</translation></message>
    <message><source>%1, minimum</source><translation>%1, kleinster Wert</translation></message>
    <message><source>%1, maximum</source><translation>%1, größter Wert</translation></message>
    <message><source>%1, mean of the rows</source><translation>%1, Mittel der Zeilen</translation></message>
    <message><source>Over event time</source><translation>Über der Ereigniszeit</translation></message>
    <message><source>Chart value</source><translation>Wert im Diagramm</translation></message>
    <message><source>Show as chart</source><translation>Als Diagramm zeigen</translation></message>
    <message><source>Operator</source><translation>Operator</translation></message>
    <message><source>Operators</source><translation>Operatoren</translation></message>
    <message><source>Open</source><comment>windows</comment><translation>Offen</translation></message>
    <message><source>State size</source><translation>Zustandsgröße</translation></message>
    <message><source>Lag in event time</source><translation>Verzug in Ereigniszeit</translation></message>
    <message><source>Late records</source><translation>Bisher verspätet</translation></message>
    <message><source>keys</source><translation>Schlüssel</translation></message>
    <message><source>records waiting for a match</source><translation>Records, die auf einen Partner warten</translation></message>
    <message><source>records remembered for deduplication</source><translation>zur Deduplizierung gemerkte Records</translation></message>
    <message><source>window slices per key</source><translation>Abschnitte von Fenstern, je Schlüssel</translation></message>
    <message><source>windows per key</source><translation>Fenster, je Schlüssel</translation></message>
    <message><source>no work forecast</source><translation>keine Arbeit erwartet</translation></message>
    <message><source>%1 of a node, highest in %2</source><translation>%1 eines Knotens, v. a. %2</translation></message>
    <message><source>Watermark (UTC)</source><translation>Wassermarke (UTC)</translation></message>
    <message><source>Lag</source><translation>Verzug</translation></message>
    <message><source>Closed</source><translation>Geschlossen</translation></message>
    <message><source>Late</source><translation>Verspätet</translation></message>
    <message><source>Duplicates</source><translation>Duplikate</translation></message>
    <message><source>Definition</source><translation>Definition</translation></message>
    <message><source>Open state</source><translation>Offene Einträge</translation></message>
    <message><source>Stream</source><translation>Stream</translation></message>
    <message><source>Event time (UTC)</source><translation>Ereigniszeit (UTC)</translation></message>
    <message><source>Closing windows</source><translation>Fensterschluss</translation></message>
    <message><source>These values are computed from the data directory. Charts appear while the console is connected to an engine.</source><translation>Diese Zahlen sind aus dem Datenverzeichnis berechnet. Ihr Verlauf steht hier, solange die Konsole mit einer Engine verbunden ist.</translation></message>
    <message><source>No operator metrics are stored for this moment. Select a later time on the time slider.</source><translation>Von diesem Moment sind keine Zahlen der Operatoren aufbewahrt. Auf der Zeitleiste einen späteren wählen.</translation></message>
    <message><source>No operators yet. Their watermarks, windows and late records appear here once an engine is connected.</source><translation>Noch keine Operatoren. Ihre Wassermarken, Fenster und verspäteten Records stehen hier, sobald eine Engine antwortet.</translation></message>
    <message><source>%1 does not use event time, so no record is late.</source><translation>%1 richtet sich nicht nach der Ereigniszeit: kein Record kommt dafür zu spät.</translation></message>
    <message><source>%1 has no late records.</source><translation>Kein Record kam für %1 zu spät.</translation></message>
    <message><source>△ Late records for %1: %2. They are missing from results that had already closed; a longer lateness would include them.</source><translation>△ Records, die für %1 zu spät kamen: %2. Sie fehlen in Ergebnissen, die schon geschlossen waren; eine längere Wartezeit (lateness) hilft.</translation></message>
    <message><source>Event time</source><translation>Ereigniszeit</translation></message>
    <message><source>Aggregates</source><translation>Aggregate</translation></message>
    <message><source>Computed fields</source><translation>Berechnete Felder</translation></message>
    <message><source>Filter</source><translation>Filter</translation></message>
    <message><source>Window size</source><translation>Fenstergröße</translation></message>
    <message><source>Slide</source><translation>Schrittweite</translation></message>
    <message><source>servers, as host:port</source><translation>Server, als Host:Port</translation></message>
    <message><source>Topic</source><translation>Topic</translation></message>
    <message><source>Subject</source><translation>Subject</translation></message>
    <message><source>endpoint, as ipc:///path</source><translation>Endpunkt, als ipc:///Pfad</translation></message>
    <message><source>Other</source><translation>Andere</translation></message>
    <message><source>complete address</source><translation>vollständige Adresse</translation></message>
    <message><source>File or folder</source><translation>Datei oder Ordner</translation></message>
    <message><source>a CSV, JSON or log file, a folder, or a pattern with *</source><translation>eine CSV-, JSON- oder Logdatei, ein Ordner oder ein Muster mit *</translation></message>
    <message><source>Generator</source><translation>Generator</translation></message>
    <message><source>shop or mixed</source><translation>shop oder mixed</translation></message>
    <message><source>path of the file to write</source><translation>Pfad der Ausgabedatei</translation></message>
    <message><source>The results stay in the data directory, and can be exported.</source><translation>Die Ergebnisse bleiben im Datenverzeichnis und lassen sich exportieren.</translation></message>
    <message><source>Table</source><translation>Tabelle</translation></message>
    <message><source>CSV file</source><translation>CSV-Datei</translation></message>
    <message><source>JSON Lines file</source><translation>JSON-Lines-Datei</translation></message>
    <message><source>Source type</source><translation>Art der Quelle</translation></message>
    <message><source>Sink type</source><translation>Art der Senke</translation></message>
    <message><source>Source name</source><translation>Name der Quelle</translation></message>
    <message><source>Source address</source><translation>Adresse der Quelle</translation></message>
    <message><source>Sink address</source><translation>Adresse der Senke</translation></message>
    <message><source>Browse…</source><translation>Auswählen…</translation></message>
    <message><source>User</source><translation>Benutzer</translation></message>
    <message><source>Password</source><translation>Passwort</translation></message>
    <message><source>Stored in a file that only you can read, not in the job file</source><translation>Steht in einer privaten Datei, nicht in der Job-Datei</translation></message>
    <message><source>(unchanged)</source><translation>(unverändert)</translation></message>
    <message><source>Options</source><translation>Optionen</translation></message>
    <message><source>Test source</source><translation>Quelle testen</translation></message>
    <message><source>Test sink</source><translation>Senke testen</translation></message>
    <message><source>Add source</source><translation>Weitere Quelle</translation></message>
    <message><source>Add sink</source><translation>Weitere Senke</translation></message>
    <message><source>Source test</source><translation>Test der Quelle</translation></message>
    <message><source>Sink test</source><translation>Test der Senke</translation></message>
    <message><source>Optional parameters, such as %1</source><translation>Optionale Parameter, etwa %1</translation></message>
    <message><source>Not tested</source><translation>Nicht getestet</translation></message>
    <message><source>%1 copy</source><translation>%1 Kopie</translation></message>
    <message><source>New job from a file, Kafka or NATS…</source><translation>Neuer Job aus Datei, Kafka oder NATS…</translation></message>
    <message><source>New job…</source><translation>Neuer Job…</translation></message>
    <message><source>Start or resume the job</source><translation>Job starten oder fortsetzen</translation></message>
    <message><source>Stop</source><translation>Stoppen</translation></message>
    <message><source>Edit the job: source, aggregates, sinks…</source><translation>Job bearbeiten: Quelle, Aggregate, Senken…</translation></message>
    <message><source>Edit…</source><translation>Bearbeiten…</translation></message>
    <message><source>Duplicate the job…</source><translation>Job duplizieren…</translation></message>
    <message><source>Duplicate…</source><translation>Duplizieren…</translation></message>
    <message><source>Copy the job as a command</source><translation>Job als Befehl kopieren</translation></message>
    <message><source>Copy as command</source><translation>Als Befehl kopieren</translation></message>
    <message><source>Delete the job…</source><translation>Job löschen…</translation></message>
    <message><source>Delete…</source><translation>Löschen…</translation></message>
    <message><source>&amp;Job</source><translation>&amp;Job</translation></message>
    <message><source>Resume</source><translation>Fortsetzen</translation></message>
    <message><source>The command is on the clipboard.</source><translation>Der Befehl ist in der Zwischenablage.</translation></message>
    <message><source>Job state</source><translation>Zustand des Jobs</translation></message>
    <message><source>Progress of reprocessing</source><translation>Fortschritt der Neuverarbeitung</translation></message>
    <message><source>The job failed: %1</source><translation>Der Job ist fehlgeschlagen: %1</translation></message>
    <message><source>Job state: %1</source><translation>Zustand des Jobs: %1</translation></message>
    <message><source>New job</source><translation>Neuer Job</translation></message>
    <message><source>Job name</source><translation>Name des Jobs</translation></message>
    <message><source>Data directory</source><translation>Datenverzeichnis</translation></message>
    <message><source>Holds the job's stored rows, checkpoints and results</source><translation>Enthält gespeicherte Zeilen, Checkpoints und Ergebnisse des Jobs</translation></message>
    <message><source>At the end</source><translation>Am Ende</translation></message>
    <message><source>Wait for more records</source><translation>Auf weitere Records warten</translation></message>
    <message><source>Wait, and follow log rotation</source><translation>Warten und Logrotation folgen</translation></message>
    <message><source>Close all windows and finish</source><translation>Alle Fenster schließen und enden</translation></message>
    <message><source>Effect of saving</source><translation>Wirkung des Speicherns</translation></message>
    <message><source>Reprocess anyway</source><translation>Trotzdem neu verarbeiten</translation></message>
    <message><source>Rebuilds the results from the stored rows, including late ones</source><translation>Berechnet die Ergebnisse aus den gespeicherten Zeilen neu, auch aus verspäteten</translation></message>
    <message><source>Save</source><translation>Speichern</translation></message>
    <message><source>Save and restart</source><translation>Speichern und neu starten</translation></message>
    <message><source>Save and start</source><translation>Speichern und starten</translation></message>
    <message><source>Save and resume</source><translation>Speichern und fortsetzen</translation></message>
    <message><source>Enter the source first.</source><translation>Zuerst die Quelle angeben.</translation></message>
    <message><source>Testing…</source><translation>Test läuft…</translation></message>
    <message><source>✓ The sink is reachable. Nothing was written.</source><translation>✓ Die Senke ist erreichbar. Es wurde nichts geschrieben.</translation></message>
    <message><source>Checking the job…</source><translation>Der Job wird geprüft…</translation></message>
    <message><source>Save the job %1</source><translation>Job %1 speichern</translation></message>
    <message><source>Not started</source><translation>Nicht gestartet</translation></message>
    <message><source>Stopped</source><translation>Gestoppt</translation></message>
    <message><source>Finished</source><translation>Abgeschlossen</translation></message>
    <message><source>Failed</source><translation>Fehlgeschlagen</translation></message>
    <message><source>Starting</source><translation>Startet</translation></message>
    <message><source>Reprocessing: %1 %</source><translation>Neuverarbeitung: %1 %</translation></message>
    <message><source>Running</source><translation>Läuft</translation></message>
    <message><source>Stopping</source><translation>Stoppt</translation></message>
    <message><source>The data directory holds the records of a different source. Restore the source, or choose a new data directory.</source><translation>Das Datenverzeichnis enthält Records einer anderen Quelle. Die Quelle zurücksetzen oder ein neues Datenverzeichnis wählen.</translation></message>
    <message><source>data directory</source><translation>Datenverzeichnis</translation></message>
    <message><source>The job starts with an empty data directory.</source><translation>Der Job beginnt mit einem leeren Datenverzeichnis.</translation></message>
    <message><source>No reprocessing is needed: the job continues from its current position.</source><translation>Keine Neuverarbeitung nötig: Der Job läuft an seiner Position weiter.</translation></message>
    <message><source>No reprocessing is needed. A new lateness applies to later rows only, and an added view or sink receives the earlier results.</source><translation>Keine Neuverarbeitung nötig. Eine neue Wartezeit gilt nur für spätere Zeilen, und eine neue View oder Senke erhält die früheren Ergebnisse.</translation></message>
    <message><source>Reprocessing is needed: the affected results are rebuilt from the stored rows, the rows in their sinks are deleted and rewritten, and their checkpoints and savepoints are dropped.</source><translation>Neuverarbeitung nötig: Die betroffenen Ergebnisse werden aus den gespeicherten Zeilen neu berechnet, die Zeilen ihrer Senken gelöscht und neu geschrieben, ihre Checkpoints und Savepoints verworfen.</translation></message>
    <message><source>Caught up</source><translation>Kein Rückstand</translation></message>
    <message><source>Start the job %1</source><translation>Job %1 starten</translation></message>
    <message><source>Restart the job %1</source><translation>Job %1 neu starten</translation></message>
    <message><source>Restart</source><translation>Neu starten</translation></message>
    <message><source>Reprocess the job %1</source><translation>Job %1 neu verarbeiten</translation></message>
    <message><source>Reprocess</source><translation>Neu verarbeiten</translation></message>
    <message><source>Retention has deleted the oldest rows, so the new results will not include them.</source><translation>Die ältesten Zeilen sind bereits gelöscht und fehlen in den neuen Ergebnissen.</translation></message>
    <message><source>Stop the job %1</source><translation>Job %1 stoppen</translation></message>
    <message><source>The job takes final checkpoints and stops reading. Its results are kept, and it can be resumed.</source><translation>Der Job schreibt letzte Checkpoints und liest nicht weiter. Die Ergebnisse bleiben, und er lässt sich fortsetzen.</translation></message>
    <message><source>Delete the job %1</source><translation>Job %1 löschen</translation></message>
    <message><source>Delete</source><translation>Löschen</translation></message>
    <message><source>The job's settings are deleted. Its data directory, source and sinks are kept.</source><translation>Die Einstellungen des Jobs werden gelöscht. Datenverzeichnis, Quelle und Senken bleiben.</translation></message>
    <message><source>Its results and stored rows in %1 are deleted permanently.</source><translation>Seine Ergebnisse und gespeicherten Zeilen in %1 werden endgültig gelöscht.</translation></message>
    <message><source>The source and the sinks are kept.</source><translation>Quelle und Senken bleiben erhalten.</translation></message>
    <message><source>Recent file</source><translation>Letzte Datei</translation></message>
    <message><source>Recording</source><translation>Aufzeichnung</translation></message>
    <message><source>No answer</source><translation>Keine Antwort</translation></message>
    <message><source>Waiting</source><translation>Wartet</translation></message>
    <message><source>Jobs and clusters</source><translation>Jobs und Cluster</translation></message>
    <message><source>Open a recording…</source><translation>Aufzeichnung öffnen…</translation></message>
    <message><source>Open</source><translation>Öffnen</translation></message>
    <message><source>Edit the connection…</source><translation>Verbindung bearbeiten…</translation></message>
    <message><source>Remove from the list</source><translation>Aus der Liste entfernen</translation></message>
    <message><source>Job file: %1</source><translation>Job-Datei: %1</translation></message>
    <message><source>Data directory: %1</source><translation>Datenverzeichnis: %1</translation></message>
    <message><source>Export all rows…</source><translation>Alle Zeilen exportieren…</translation></message>
    <message><source>Export all rows</source><translation>Alle Zeilen exportieren</translation></message>
    <message><source>Table (*.csv)</source><translation>Tabelle (*.csv)</translation></message>
    <message><source>Exporting…</source><translation>Export läuft…</translation></message>
    <message><source>%1, relative to the highest listed</source><translation>%1, relativ zum höchsten gelisteten Wert</translation></message>
    <message><source>Read rate</source><translation>Leserate</translation></message>
    <message><source>%1 of %2 rows</source><translation>%1 von %2 Zeilen</translation></message>
    <message><source>△ records late</source><translation>△ Nachzügler</translation></message>
    <message><source>Stage</source><translation>Stufe</translation></message>
    <message><source>All stages</source><translation>Alle Stufen</translation></message>
    <message><source>Shards per stage</source><translation>Shards je Stufe</translation></message>
    <message><source>Only shards of the same stage can be merged.</source><translation>Nur Shards derselben Stufe lassen sich zusammenführen.</translation></message>
    <message><source>The shard that logs the source cannot be split.</source><translation>Der Shard, der die Quelle protokolliert, lässt sich nicht teilen.</translation></message>
    <message><source>%1 of stage %2</source><translation>%1 der Stufe %2</translation></message>
    <message><source>Reshard each stage to %1 shards</source><translation>Jede Stufe auf %1 Shards umstellen</translation></message>
    <message><source>Stage: %1</source><translation>Stufe: %1</translation></message>
    <message><source>In/s</source><translation>Ein/s</translation></message>
    <message><source>Rows in</source><translation>Zeilen ein</translation></message>
    <message><source>Rows out</source><translation>Zeilen aus</translation></message>
    <message><source>Errors</source><translation>Fehler</translation></message>
    <message><source>from %1</source><translation>aus %1</translation></message>
    <message><source>view %1</source><translation>Sicht %1</translation></message>
    <message><source>into %1</source><translation>nach %1</translation></message>
    <message><source>Graph of the stages</source><translation>Graph der Stufen</translation></message>
    <message><source>SQL reference</source><translation>SQL-Referenz</translation></message>
    <message><source>SQL statements</source><translation>SQL-Anweisungen</translation></message>
    <message><source>△ Rejected records: %1 (%2)</source><translation>△ Abgewiesene Datensätze: %1 (%2)</translation></message>
    <message><source>△ Late rows: %1. A longer interval in WATERMARK includes them.</source><translation>△ Verspätete Zeilen: %1. Ein längeres Intervall in WATERMARK schließt sie ein.</translation></message>
    <message><source>△ Values that became NULL: %1 (%2)</source><translation>△ Werte, die NULL wurden: %1 (%2)</translation></message>
    <message><source>Import SQL…</source><translation>SQL importieren…</translation></message>
    <message><source>Error in the statements</source><translation>Fehler in den Anweisungen</translation></message>
    <message><source>Go to the error</source><translation>Zum Fehler</translation></message>
    <message><source>View or sink table</source><translation>Sicht oder Zieltabelle</translation></message>
    <message><source>Summary of the preview</source><translation>Zusammenfassung der Vorschau</translation></message>
    <message><source>Add a server</source><translation>Server hinzufügen</translation></message>
    <message><source>Add a file or folder</source><translation>Datei oder Ordner hinzufügen</translation></message>
    <message><source>Result of the test</source><translation>Ergebnis des Tests</translation></message>
    <message><source>A password is stored in a file that only you can read, not in the SQL.</source><translation>Ein Passwort wird in einer privaten Datei gespeichert, nicht im SQL.</translation></message>
    <message><source>A CSV, JSON, Parquet, SQLite or log file, a folder, or a pattern with *.</source><translation>Eine CSV-, JSON-, Parquet-, SQLite- oder Log-Datei, ein Ordner oder ein Muster mit *.</translation></message>
    <message><source>Test and add</source><translation>Testen und hinzufügen</translation></message>
    <message><source>Path</source><translation>Pfad</translation></message>
    <message><source>Folder…</source><translation>Ordner…</translation></message>
    <message><source>File…</source><translation>Datei…</translation></message>
    <message><source>Server type</source><translation>Servertyp</translation></message>
    <message><source>Server address</source><translation>Serveradresse</translation></message>
    <message><source>such as %1</source><translation>etwa %1</translation></message>
    <message><source>Write a source table</source><translation>Als Quelltabelle einfügen</translation></message>
    <message><source>Write a lookup table</source><translation>Als Lookup-Tabelle einfügen</translation></message>
    <message><source>Write a sink table</source><translation>Als Senkentabelle einfügen</translation></message>
    <message><source>Add server…</source><translation>+ Server…</translation></message>
    <message><source>Add file…</source><translation>+ Datei…</translation></message>
    <message><source>Search the catalog</source><translation>Katalog durchsuchen</translation></message>
    <message><source>Catalog</source><translation>Katalog</translation></message>
    <message><source>In the editor</source><translation>Im Editor</translation></message>
    <message><source>In the running job</source><translation>Im laufenden Job</translation></message>
    <message><source>State of the catalog</source><translation>Zustand des Katalogs</translation></message>
    <message><source>Double-click a file, topic or table to write its CREATE TABLE.</source><translation>Ein Doppelklick auf Datei, Topic oder Tabelle schreibt das CREATE TABLE.</translation></message>
    <message><source>Listing…</source><translation>Liste wird geladen…</translation></message>
    <message><source>Nothing to read</source><translation>Nichts zu lesen</translation></message>
    <message><source>Listing failed</source><translation>Auflisten fehlgeschlagen</translation></message>
    <message><source>Refresh the list</source><translation>Liste aktualisieren</translation></message>
    <message><source>Remove from the catalog</source><translation>Aus dem Katalog entfernen</translation></message>
    <message><source>✓ The source is readable.</source><translation>✓ Die Quelle ist lesbar.</translation></message>
    <message><source>First double-click a file, topic or table in the catalog.</source><translation>Zuerst im Katalog auf eine Datei, ein Topic oder eine Tabelle doppelklicken.</translation></message>
    <message><source>Parts of the job</source><translation>Teile des Jobs</translation></message>
    <message><source>Flags</source><translation>Flags</translation></message>
    <message><source>Ad hoc query</source><translation>Ad-hoc-Abfrage</translation></message>
    <message><source>Settings</source><translation>Einstellungen</translation></message>
    <message><source>1. Add a file or a server on the left.&#xa;2. Double-click a file, topic or table.&#xa;3. Write a query, or choose “Build a query”.</source><translation>1. Links eine Datei oder einen Server hinzufügen.&#xa;2. Auf eine Datei, ein Topic oder eine Tabelle doppelklicken.&#xa;3. Eine Abfrage schreiben oder „Abfrage erstellen“ wählen.</translation></message>
    <message><source>Write a SELECT and press Ctrl+Enter. It does not become part of the job.</source><translation>Ein SELECT schreiben und Strg+Eingabe drücken. Es wird nicht Teil des Jobs.</translation></message>
    <message><source>Input of the query</source><translation>Eingabe der Abfrage</translation></message>
    <message><source>Over the editor's tables</source><translation>Über die Tabellen im Editor</translation></message>
    <message><source>Over the running job's views</source><translation>Über die Sichten des laufenden Jobs</translation></message>
    <message><source>Build a query…</source><translation>Abfrage erstellen…</translation></message>
    <message><source>Run query</source><translation>Abfrage ausführen</translation></message>
    <message><source>Shows the rows of the statement at the cursor (Ctrl+Enter)</source><translation>Zeigt die Zeilen der Anweisung am Cursor (Strg+Eingabe)</translation></message>
    <message><source>Note on the table</source><translation>Hinweis zur Tabelle</translation></message>
    <message><source>Reading…</source><translation>Wird gelesen…</translation></message>
    <message><source>The preview waits until the error is fixed.</source><translation>Die Vorschau wartet, bis der Fehler behoben ist.</translation></message>
    <message><source>The rows of your query appear here as you type.</source><translation>Die Zeilen der Abfrage erscheinen hier beim Tippen.</translation></message>
    <message><source>Preview of the job</source><translation>Vorschau des Jobs</translation></message>
    <message><source>Rows of %1</source><translation>Zeilen von %1</translation></message>
    <message><source>No running job is open. Start this job, or open a cluster and choose it in “Run on”.</source><translation>Kein laufender Job ist geöffnet. Diesen Job starten, oder einen Cluster öffnen und unter „Ausführen auf“ wählen.</translation></message>
    <message><source>Flags define this job. To use tables, choose “Copy to a SQL job” under More.</source><translation>Dieser Job ist durch Flags definiert. Für Tabellen unter Mehr „In einen SQL-Job kopieren“ wählen.</translation></message>
    <message><source>Reading the data to find its columns and its disorder…</source><translation>Die Daten werden gelesen, um Spalten und Verspätungen zu ermitteln…</translation></message>
    <message><source>Value</source><translation>Wert</translation></message>
    <message><source>One per line, such as %1</source><translation>Ein Eintrag je Zeile, etwa %1</translation></message>
    <message><source>Format options</source><translation>Formatoptionen</translation></message>
    <message><source>Output of the query</source><translation>Ausgabe der Abfrage</translation></message>
    <message><source>Rows of the query</source><translation>Zeilen der Abfrage</translation></message>
    <message><source>Chart</source><translation>Diagramm</translation></message>
    <message><source>Shown query</source><translation>Angezeigte Abfrage</translation></message>
    <message><source>Connect and read</source><translation>Verbinden und lesen</translation></message>
    <message><source>Read more</source><translation>Mehr lesen</translation></message>
    <message><source>Include late rows</source><translation>Verspätete einbeziehen</translation></message>
    <message><source>Lengthens the watermark's delay to the measured disorder</source><translation>Verlängert die Wartezeit der Wassermarke auf die gemessene Verspätung</translation></message>
    <message><source>Close when idle</source><translation>Bei Leerlauf schließen</translation></message>
    <message><source>Lets event time follow the clock after 10 s without rows</source><translation>Lässt die Ereigniszeit nach 10 s ohne Zeilen der Uhr folgen</translation></message>
    <message><source>Not in the catalog, so not contacted: %1</source><translation>Nicht im Katalog, daher nicht kontaktiert: %1</translation></message>
    <message><source>Build a query</source><translation>Abfrage erstellen</translation></message>
    <message><source>SQL of the form</source><translation>SQL des Formulars</translation></message>
    <message><source>Error in the form</source><translation>Fehler im Formular</translation></message>
    <message><source>Write SQL</source><translation>SQL schreiben</translation></message>
    <message><source>Join with</source><translation>Join mit</translation></message>
    <message><source>No join</source><translation>Kein Join</translation></message>
    <message><source>Key of the source</source><translation>Schlüssel der Quelle</translation></message>
    <message><source>Key of the joined table</source><translation>Schlüssel der verknüpften Tabelle</translation></message>
    <message><source>Time limit</source><translation>Zeitgrenze</translation></message>
    <message><source>Keep rows without a match</source><translation>Zeilen ohne Treffer behalten</translation></message>
    <message><source>Joins rows whose event times are at most this far apart, such as 5m</source><translation>Verknüpft Zeilen, deren Ereigniszeiten höchstens so weit auseinanderliegen, etwa 5m</translation></message>
    <message><source>All rows</source><translation>Alle Zeilen</translation></message>
    <message><source>Add column</source><translation>Spalte hinzufügen</translation></message>
    <message><source>Window</source><translation>Fenster</translation></message>
    <message><source>No window</source><translation>Kein Fenster</translation></message>
    <message><source>Tumbling window</source><translation>Festes Fenster</translation></message>
    <message><source>Sliding window</source><translation>Gleitendes Fenster</translation></message>
    <message><source>Session window</source><translation>Sitzungsfenster</translation></message>
    <message><source>Window slide</source><translation>Schrittweite des Fensters</translation></message>
    <message><source>Size or gap</source><translation>Größe oder Pause</translation></message>
    <message><source>Add aggregate</source><translation>Aggregat hinzufügen</translation></message>
    <message><source>View name</source><translation>Name der Sicht</translation></message>
    <message><source>No sink</source><translation>Keine Senke</translation></message>
    <message><source>CSV, JSON or Parquet file</source><translation>CSV-, JSON- oder Parquet-Datei</translation></message>
    <message><source>Sink path</source><translation>Pfad der Senke</translation></message>
    <message><source>Table, topic or subject</source><translation>Tabelle, Topic oder Subject</translation></message>
    <message><source>None: the join keeps all rows</source><translation>Keine: Der Join behält alle Zeilen</translation></message>
    <message><source>Both rows are in the same window</source><translation>Beide Zeilen liegen im selben Fenster</translation></message>
    <message><source>Write a duration like 30s, 5m, 1h or 1d.</source><translation>Eine Dauer wie 30s, 5m, 1h oder 1d angeben.</translation></message>
    <message><source>%1 has no event time. Give it a WATERMARK, or use no window or time limit.</source><translation>%1 hat keine Ereigniszeit. WATERMARK ergänzen oder auf Fenster und Zeitgrenze verzichten.</translation></message>
    <message><source>Sessions cannot be joined. Enter a time limit for the join.</source><translation>Sitzungen lassen sich nicht verknüpfen. Eine Zeitgrenze für den Join angeben.</translation></message>
    <message><source>Input: %1 rows so far, still reading.</source><translation>Eingabe: bisher %1 Zeilen, es wird weiter gelesen.</translation></message>
    <message><source>Input: all %1 rows, and new ones as they arrive.</source><translation>Eingabe: alle %1 Zeilen und neue, sobald sie eintreffen.</translation></message>
    <message><source>Input: all %1 rows that were there when the query began.</source><translation>Eingabe: alle %1 Zeilen, die zu Beginn der Abfrage vorlagen.</translation></message>
    <message><source>Input: only the first %1 rows.</source><translation>Eingabe: nur die ersten %1 Zeilen.</translation></message>
    <message><source>Input: only the first %1 rows, because the preview's memory is full.</source><translation>Eingabe: nur die ersten %1 Zeilen, weil der Speicher der Vorschau voll ist.</translation></message>
    <message><source>Input: all %1 rows of the running job's views, without open windows.</source><translation>Eingabe: alle %1 Zeilen der Sichten des laufenden Jobs, ohne offene Fenster.</translation></message>
    <message><source>Input: only %1 rows, because a view is too large to fetch.</source><translation>Eingabe: nur %1 Zeilen, weil eine Sicht zu groß zum Abrufen ist.</translation></message>
    <message><source>In all %1 rows, %2 is at most %3 out of order. The watermark waits %4.</source><translation>In allen %1 Zeilen ist %2 höchstens um %3 verspätet. Die Wassermarke wartet %4.</translation></message>
    <message><source>In the first %1 rows, %2 is at most %3 out of order. The watermark waits %4.</source><translation>In den ersten %1 Zeilen ist %2 höchstens um %3 verspätet. Die Wassermarke wartet %4.</translation></message>
    <message><source>△ Late rows, which the results lack: %1</source><translation>△ Verspätete Zeilen, die in den Ergebnissen fehlen: %1</translation></message>
    <message><source>△ The last windows stay open until %1. If the input is complete, choose “Close all windows and finish” in Settings.</source><translation>△ Die letzten Fenster bleiben bis %1 offen. Ist die Eingabe vollständig, in den Einstellungen „Alle Fenster schließen und enden“ wählen.</translation></message>
    <message><source>△ After a pause, idle moves event time to the present. Remove that option if more messages with old times will follow.</source><translation>△ Nach einer Pause setzt idle die Ereigniszeit auf die Gegenwart. Die Option entfernen, falls weitere Nachrichten mit alten Zeiten folgen.</translation></message>
    <message><source>Result rows: %1, including open windows.</source><translation>Ergebniszeilen: %1, einschließlich offener Fenster.</translation></message>
    <message><source>Result rows: %1.</source><translation>Ergebniszeilen: %1.</translation></message>
    <message><source>The newest %1 are shown.</source><translation>Die neuesten %1 werden angezeigt.</translation></message>
    <message><source>△ In a job, the last windows stay open until later rows arrive.</source><translation>△ In einem Job bleiben die letzten Fenster offen, bis spätere Zeilen eintreffen.</translation></message>
    <message><source>Write to it with INSERT INTO %1 SELECT …</source><translation>In die Tabelle schreibt INSERT INTO %1 SELECT …</translation></message>
    <message><source>%1 is a lookup table: use it after JOIN.</source><translation>%1 ist eine Lookup-Tabelle: nach JOIN verwenden.</translation></message>
    <message><source>%1 has no event time, so it has no watermark.</source><translation>%1 hat keine Ereigniszeit und daher keine Wassermarke.</translation></message>
    <message><source>Scope of the settings</source><translation>Geltungsbereich der Einstellungen</translation></message>
    <message><source>Sinks, besides those of INSERT INTO</source><translation>Senken neben denen von INSERT INTO</translation></message>
    <message><source>A cluster receives only the SQL, and keeps its own settings.</source><translation>Ein Cluster erhält nur das SQL und behält seine eigenen Einstellungen.</translation></message>
    <message><source>Unsaved changes</source><translation>Ungespeicherte Änderungen</translation></message>
    <message><source>Keep editing</source><translation>Weiter bearbeiten</translation></message>
    <message><source>Discard the unsaved changes to %1?</source><translation>Die ungespeicherten Änderungen an %1 verwerfen?</translation></message>
    <message><source>Rows in the preview are late, and will be missing from the results.</source><translation>Zeilen der Vorschau sind verspätet und werden in den Ergebnissen fehlen.</translation></message>
    <message><source>Run on</source><translation>Ausführen auf</translation></message>
    <message><source>This computer, in the background</source><translation>Dieser Rechner, im Hintergrund</translation></message>
    <message><source>This computer, in the console</source><translation>Dieser Rechner, in der Konsole</translation></message>
    <message><source>More</source><translation>Mehr</translation></message>
    <message><source>Copy to a SQL job</source><translation>In einen SQL-Job kopieren</translation></message>
    <message><source>Discard the ad hoc queries?</source><translation>Die Ad-hoc-Abfragen verwerfen?</translation></message>
    <message><source>The console is read-only: queries run, but no job can be saved.</source><translation>Die Konsole ist schreibgeschützt: Abfragen laufen, aber kein Job lässt sich speichern.</translation></message>
    <message><source>A cluster does not get the sinks in Settings. Use INSERT INTO.</source><translation>Ein Cluster erhält die Senken aus den Einstellungen nicht. INSERT INTO verwenden.</translation></message>
    <message><source>Saving checks whether the job needs reprocessing.</source><translation>Beim Speichern wird geprüft, ob der Job eine Neuverarbeitung braucht.</translation></message>
    <message><source>Deploy with late rows</source><translation>Mit verspäteten Zeilen bereitstellen</translation></message>
    <message><source>Continue</source><translation>Fortfahren</translation></message>
    <message><source>The job is saved.</source><translation>Der Job ist gespeichert.</translation></message>
    <message><source>Newer version</source><translation>Neuere Version</translation></message>
    <message><source>The cluster has since changed to version %1. Choose Edit on its Overview to open that SQL.</source><translation>Der Cluster läuft inzwischen mit Version %1. Bearbeiten in seiner Übersicht öffnet deren SQL.</translation></message>
    <message><source>The job has since changed. Choose Edit in its menu to open the current version.</source><translation>Der Job wurde inzwischen geändert. Bearbeiten in seinem Menü öffnet die aktuelle Version.</translation></message>
    <message><source>Query plan</source><translation>Abfrageplan</translation></message>
    <message><source>%1 is unreadable or larger than 256 KiB. Choose another file.</source><translation>%1 ist nicht lesbar oder größer als 256 KiB. Eine andere Datei wählen.</translation></message>
    <message><source>Line %1, column %2: %3</source><translation>Zeile %1, Spalte %2: %3</translation></message>
    <message><source>Words in the row, or =value</source><translation>Wörter in der Zeile, oder =Wert</translation></message>
    <message><source>Rows in/s</source><translation>Zeilen ein/s</translation></message>
    <message><source>Rows out/s</source><translation>Zeilen aus/s</translation></message>
    <message><source>State size, MB</source><translation>Zustandsgröße, MB</translation></message>
    <message><source>Backpressure, %</source><translation>Rückstau, %</translation></message>
    <message><source>The watermark waits for %1.</source><translation>Die Wassermarke wartet auf %1.</translation></message>
    <message><source>The watermark of %1 waits for %2.</source><translation>Die Wassermarke von %1 wartet auf %2.</translation></message>
    <message><source>△ Ignored retractions of unknown rows: %1</source><translation>△ Ignorierte Rücknahmen unbekannter Zeilen: %1</translation></message>
    <message><source>△ Multiplies rows: %1 in, %2 out</source><translation>△ Vervielfacht Zeilen: %1 hinein, %2 hinaus</translation></message>
    <message><source>△ Key with the most partners: %1</source><translation>△ Schlüssel mit den meisten Partnern: %1</translation></message>
    <message><source>Latency</source><translation>Latenz</translation></message>
    <message><source>Stages</source><translation>Stufen</translation></message>
    <message><source>%1 of %2 partitions running</source><translation>%1 von %2 Partitionen laufen</translation></message>
    <message><source>Partition %1</source><translation>Partition %1</translation></message>
    <message><source>✕ unassigned</source><translation>✕ nicht zugewiesen</translation></message>
    <message><source>→ moving to %1</source><translation>→ zieht um nach %1</translation></message>
    <message><source>✕ failing</source><translation>✕ gestört</translation></message>
    <message><source>Move partition %1 to %2</source><translation>Partition %1 nach %2 verschieben</translation></message>
    <message><source>pause about %1</source><translation>Pause etwa %1</translation></message>
    <message><source>of a processor, including reading and writing</source><translation>eines Prozessors, mit Lesen und Schreiben</translation></message>
    <message><source>guest shards</source><translation>Gast-Shards</translation></message>
    <message><source>balance the machines</source><translation>die Maschinen ausgleichen</translation></message>
    <message><source>arriving</source><translation>kommt an</translation></message>
    <message><source>Worker restarts</source><translation>Worker-Neustarts</translation></message>
    <message><source>The partition pauses until its machine has restarted the worker.</source><translation>Die Partition pausiert, bis ihre Maschine den Worker neu gestartet hat.</translation></message>
    <message><source>The machine owns no partition, and restarts after 3 s.</source><translation>Die Maschine besitzt keine Partition und startet nach 3 s neu.</translation></message>
    <message><source>The machine does not respond. The other machines take over its work.</source><translation>Die Maschine antwortet nicht. Die anderen Maschinen übernehmen ihre Arbeit.</translation></message>
    <message><source>The machine does not respond</source><translation>Die Maschine antwortet nicht</translation></message>
    <message><source>Shows only the shards of one partition, on all pages. Totals and alerts always cover the whole cluster.</source><translation>Zeigt auf allen Seiten nur die Shards einer Partition. Summen und Alarme gelten immer für den ganzen Cluster.</translation></message>
    <message><source>Show only this partition</source><translation>Nur diese Partition zeigen</translation></message>
    <message><source>Show all partitions</source><translation>Alle Partitionen zeigen</translation></message>
    <message><source>Select a partition, or the next one</source><translation>Eine Partition oder die nächste auswählen</translation></message>
    <message><source>Reshard each stage of each partition to %1 shards</source><translation>Jede Stufe jeder Partition auf %1 Shards bringen</translation></message>
    <message><source>Rebalance…</source><translation>Neu verteilen…</translation></message>
    <message><source>Reads %1.</source><translation>Liest %1.</translation></message>
    <message><source>Pinned</source><translation>Fixiert</translation></message>
    <message><source>Schema</source><translation>Schema</translation></message>
    <message><source>View</source><translation>View</translation></message>
    <message><source>Materialized view</source><translation>Materialisierte View</translation></message>
    <message><source>Function</source><translation>Funktion</translation></message>
    <message><source>Secret</source><translation>Secret</translation></message>
    <message><source>Reprocessing</source><translation>Neuverarbeitung</translation></message>
    <message><source>Job</source><translation>Job</translation></message>
    <message><source>In error</source><translation>Fehlerhaft</translation></message>
    <message><source>Failing</source><translation>Schlägt fehl</translation></message>
    <message><source>Problem</source><translation>Problem</translation></message>
    <message><source>Jobs and objects</source><translation>Jobs und Objekte</translation></message>
    <message><source>Open the job</source><translation>Job öffnen</translation></message>
    <message><source>What reads what</source><translation>Was wovon liest</translation></message>
    <message><source>Job filter</source><translation>Jobfilter</translation></message>
    <message><source>Chooses the job that all pages show.</source><translation>Wählt den Job, den alle Seiten zeigen.</translation></message>
    <message><source>Whole cluster</source><translation>Ganzer Cluster</translation></message>
    <message><source>Jobs: %1</source><translation>Jobs: %1</translation></message>
    <message><source>This page shows one job. Open a job on the Overview.</source><translation>Diese Seite zeigt einen Job. Öffnen Sie einen Job in der Übersicht.</translation></message>
    <message><source>Tables, views and sinks appear here when you create them with SQL, as an operator of --pg-listen.</source><translation>Hier erscheinen Tabellen, Views und Senken, die Sie als Operator über --pg-listen mit SQL anlegen.</translation></message>
    <message><source>Partition filter</source><translation>Partitionsfilter</translation></message>
    <message><source>Partition %1; number %2 on the command line.</source><translation>Partition %1; Nummer %2 auf der Kommandozeile.</translation></message>
    <message><source>Jobs appear here when you create materialized views or sinks with SQL.</source><translation>Jobs erscheinen hier, sobald Sie mit SQL materialisierte Sichten oder Senken anlegen.</translation></message>
    <message><source>Board of all jobs</source><translation>Board aller Jobs</translation></message>
    <message><source>Read-only. P: select partition</source><translation>Nur Lesen. P: Partition wählen</translation></message>
    <message><source>Drag a partition to a machine.   P: select partition   M: move</source><translation>Ziehen Sie eine Partition auf eine Maschine.   P: Partition wählen   M: verschieben</translation></message>
    <message><source>The cluster does not reply, so the outcome is unknown. Check what the statements have done before you repeat them.</source><translation>Der Cluster antwortet nicht, das Ergebnis ist daher unbekannt. Prüfen Sie die Wirkung der Anweisungen, bevor Sie sie wiederholen.</translation></message>
    <message><source>Line %1: %2</source><translation>Zeile %1: %2</translation></message>
    <message><source>Statement %1 failed. %2</source><translation>Anweisung %1 ist fehlgeschlagen. %2</translation></message>
    <message><source>Run the statements on the cluster</source><translation>Die Anweisungen auf dem Cluster ausführen</translation></message>
    <message><source>Run</source><translation>Ausführen</translation></message>
    <message><source>They permanently delete objects or rows.</source><translation>Sie löschen Objekte oder Zeilen endgültig.</translation></message>
    <message><source>The statements are running…</source><translation>Die Anweisungen laufen…</translation></message>
    <message><source>Done.</source><translation>Fertig.</translation></message>
    <message><source>On the cluster's catalog</source><translation>Auf dem Katalog des Clusters</translation></message>
    <message><source>Statements</source><translation>Anweisungen</translation></message>
    <message><source>Open a cluster, and choose it in “Run on”.</source><translation>Öffnen Sie einen Cluster und wählen Sie ihn unter „Ausführen auf“.</translation></message>
    <message><source>The cluster is open read-only. Only queries run.</source><translation>Der Cluster ist nur zum Lesen geöffnet. Es laufen nur Abfragen.</translation></message>
    <message><source>All jobs</source><translation>Alle Jobs</translation></message>
    <message><source>Deployed job</source><translation>Bereitgestellter Job</translation></message>
    <message><source>%1, partition %2</source><translation>%1, Partition %2</translation></message>
    <message><source>Only shards of the same partition can be merged.</source><translation>Nur Shards derselben Partition lassen sich vereinigen.</translation></message>
    <message><source>Move to another machine…</source><translation>Auf andere Maschine verschieben…</translation></message>
    <message><source>Latency, p99</source><translation>Latenz, p99</translation></message>
    <message><source>Kills the process of one partition, and measures how long the partition pauses.</source><translation>Beendet den Prozess einer Partition und misst, wie lange sie pausiert.</translation></message>
    <message><source>Kills the machine for 3 s, and measures how long each of its partitions pauses.</source><translation>Beendet die Maschine für 3 s und misst, wie lange jede ihrer Partitionen pausiert.</translation></message>
    <message><source>Kill the worker of partition %1</source><translation>Worker von Partition %1 hart beenden</translation></message>
    <message><source>Kill the worker (drill)…</source><translation>Worker beenden (Übung)…</translation></message>
    <message><source>Kill a worker</source><translation>Worker hart beenden</translation></message>
    <message><source>Kill a machine</source><translation>Maschine hart beenden</translation></message>
    <message><source>If %1 failed now, the partition would pause for about %2.</source><translation>Fiele %1 jetzt aus, würde die Partition etwa %2 pausieren.</translation></message>
    <message><source>Estimated pause: %1.</source><translation>Geschätzte Pause: %1.</translation></message>
    <message><source>Drag a shard or a partition to a machine.   P: select partition   M: move   D: draft   S: split   I: interval</source><translation>Shard oder Partition auf eine Maschine ziehen.   P: Partition   M: verschieben   D: Entwurf   S: teilen   I: Intervall</translation></message>
    <message><source>Cancel the move</source><translation>Umzug abbrechen</translation></message>
    <message><source>All partitions</source><translation>Alle Partitionen</translation></message>
    <message><source>%1, leader</source><translation>%1, Leader</translation></message>
    <message><source>%1 of %2 partitions fail over and pause for about %3. The machine restarts after 3 s.</source><translation>%1 von %2 Partitionen wechseln die Maschine und pausieren etwa %3. Die Maschine startet nach 3 s neu.</translation></message>
    <message><source>Release manual placements</source><translation>Manuelle Platzierungen freigeben</translation></message>
    <message><source>Automatic balancing may again move what you have moved yourself.</source><translation>Die Automatik darf wieder verschieben, was Sie selbst verschoben haben.</translation></message>
    <message><source>Auto-balance: on</source><translation>Automatik: an</translation></message>
    <message><source>Auto-balance: off</source><translation>Automatik: aus</translation></message>
    <message><source>failing over to %1</source><translation>wechselt auf %1</translation></message>
    <message><source>These loads exclude reading and writing.</source><translation>Diese Lasten enthalten Lesen und Schreiben nicht.</translation></message>
    <message><source>The target covers only the restore, not detection and failover.</source><translation>Das Ziel gilt nur für die Wiederherstellung, nicht für Erkennung und Failover.</translation></message>
    <message><source>Move partition</source><translation>Partition verschieben</translation></message>
    <message><source>The new machine loads %1 of state; then the partition pauses briefly.</source><translation>Die neue Maschine lädt %1 Zustand; danach pausiert die Partition kurz.</translation></message>
    <message><source>Each partition that moves pauses briefly.</source><translation>Jede verschobene Partition pausiert kurz.</translation></message>
    <message><source>Balance the partitions by forecast load</source><translation>Partitionen nach erwarteter Last verteilen</translation></message>
    <message><source>Balance the partitions automatically</source><translation>Partitionen automatisch verteilen</translation></message>
    <message><source>The machine receives partitions again.</source><translation>Die Maschine erhält wieder Partitionen.</translation></message>
    <message><source>The machine keeps its partitions and gets no new ones.</source><translation>Die Maschine behält ihre Partitionen und erhält keine neuen.</translation></message>
    <message><source>All partitions keep running.</source><translation>Alle Partitionen laufen weiter.</translation></message>
    <message><source>%1, %2 finished</source><translation>%1, %2 fertig</translation></message>
    <message><source>In the partitions' state</source><translation>Im Zustand der Partitionen</translation></message>
    <message><source>Sum of offsets</source><translation>Offset-Summe</translation></message>
    <message><source>%1 rows sent, %2 received</source><translation>%1 Zeilen gesendet, %2 empfangen</translation></message>
    <message><source>Shuffle</source><translation>Shuffle</translation></message>
    <message><source>%1 in memory, %2 spilled to disk</source><translation>%1 im Speicher, %2 ausgelagert</translation></message>
    <message><source>Total state</source><translation>Gesamter Zustand</translation></message>
    <message><source>1 event</source><translation>1 Ereignis</translation></message>
    <message><source>In memory</source><translation>Im Speicher</translation></message>
    <message><source>Spilled</source><translation>Ausgelagert</translation></message>
    <message><source>This node is the partition's operator thread. Choose All partitions to manage the machines.</source><translation>Dieser Knoten ist der Operator-Thread der Partition. Die Maschinen lassen sich unter „Alle Partitionen“ verwalten.</translation></message>
    <message><source>%1 partitions on %2 machines; %3</source><translation>%1 Partitionen auf %2 Maschinen; %3</translation></message>
    <message><source>load %1</source><translation>Last %1</translation></message>
    <message><source>state %1</source><translation>Zustand %1</translation></message>
    <message><source>Partitions</source><translation>Partitionen</translation></message>
</context>
<context>
    <name>engine</name>
    <message><source>Paused</source><translation>Angehalten</translation></message>
    <message><source>no effect on results was measured</source><translation>keine Auswirkung auf Ergebnisse gemessen</translation></message>
    <message><source>safe to stop now</source><translation>jetzt sicher zu stoppen</translation></message>
    <message><source>safe to stop after a handover</source><translation>nach einer Übergabe sicher zu stoppen</translation></message>
    <message><source>division by zero</source><translation>Division durch null</translation></message>
    <message><source>engine</source><translation>Engine</translation></message>
    <message><source>live</source><translation>aktiv</translation></message>
    <message><source>first version</source><translation>erste Version</translation></message>
    <message><source>change query</source><translation>Abfrage geändert</translation></message>
    <message><source>change settings</source><translation>Einstellungen geändert</translation></message>
    <message><source>command line</source><translation>Kommandozeile</translation></message>
    <message><source>deploy SQL</source><translation>SQL bereitstellen</translation></message>
    <message><source>back up the job</source><translation>Job sichern</translation></message>
    <message><source>pause the job</source><translation>Job anhalten</translation></message>
    <message><source>resume the job</source><translation>Job fortsetzen</translation></message>
    <message><source>the partitions are starting</source><translation>die Partitionen starten</translation></message>
    <message><source>the job is paused</source><translation>der Job ist angehalten</translation></message>
    <message><source>the job has resumed</source><translation>der Job wurde fortgesetzt</translation></message>
    <message><source>the cluster has no job yet</source><translation>der Cluster hat noch keinen Job</translation></message>
    <message><source>1 merge</source><translation>1 Zusammenlegung</translation></message>
    <message><source>1 split</source><translation>1 Teilung</translation></message>
    <message><source>JetStream is disabled or not ready</source><translation>JetStream ist nicht eingeschaltet oder nicht bereit</translation></message>
    <message><source>a required field appears twice</source><translation>ein verlangtes Feld steht zweimal da</translation></message>
    <message><source>a longer interval would retain too many bytes in the buffer box</source><translation>ein längeres ließe zu viele Bytes in der Box</translation></message>
    <message><source>limited by the interval of a shard with less load</source><translation>begrenzt durch das Intervall eines Shards mit weniger Last</translation></message>
    <message><source>a plan of one step</source><translation>ein Plan mit einem Schritt</translation></message>
    <message><source>a shorter interval would take too much of the node's time</source><translation>ein kürzeres nähme zu viel von der Zeit des Knotens</translation></message>
    <message><source>one of its steps was already applied</source><translation>ein Schritt davon war schon getan</translation></message>
    <message><source>accepted</source><translation>angenommen</translation></message>
    <message><source>as of its latest checkpoint</source><translation>Stand seines neuesten Checkpoints</translation></message>
    <message><source>assignment</source><translation>Zuweisung</translation></message>
    <message><source>at its end</source><translation>am Ende</translation></message>
    <message><source>auto</source><translation>automatisch</translation></message>
    <message><source>break-model</source><translation>Modell gestört</translation></message>
    <message><source>break-model: in progress</source><translation>Modell gestört: läuft noch</translation></message>
    <message><source>cannot be read</source><translation>nicht lesbar</translation></message>
    <message><source>checkpoint</source><translation>Checkpoint</translation></message>
    <message><source>checkpoints are valid again</source><translation>Checkpoints sind wieder gültig</translation></message>
    <message><source>chunks</source><translation>Blöcke</translation></message>
    <message><source>close</source><translation>Ende</translation></message>
    <message><source>command</source><translation>Befehl</translation></message>
    <message><source>committing</source><translation>wird festgeschrieben</translation></message>
    <message><source>control</source><translation>Control</translation></message>
    <message><source>control resumed, and shards stay on their nodes</source><translation>Control macht weiter, und die Shards bleiben bei ihren Knoten</translation></message>
    <message><source>damage</source><translation>Schaden</translation></message>
    <message><source>dead</source><translation>ausgefallen</translation></message>
    <message><source>decision</source><translation>Entscheidung</translation></message>
    <message><source>delay-box</source><translation>Stau Pufferbox</translation></message>
    <message><source>disk</source><translation>Platte</translation></message>
    <message><source>done</source><translation>fertig</translation></message>
    <message><source>embedded engine</source><translation>eingebettete Engine</translation></message>
    <message><source>error</source><translation>Fehler</translation></message>
    <message><source>every record is applied and every shard is checkpointed</source><translation>jeder Record ist angewendet und jeder Shard gesichert</translation></message>
    <message><source>every shard meets the recovery target again</source><translation>jeder Shard hält das Wiederherstellungsziel wieder ein</translation></message>
    <message><source>failed</source><translation>gescheitert</translation></message>
    <message><source>first start of this data directory</source><translation>erster Start dieses Datenverzeichnisses</translation></message>
    <message><source>following</source><translation>folgt</translation></message>
    <message><source>freeze-node</source><translation>Stillstand Knoten</translation></message>
    <message><source>continues a line that was processed before it was complete</source><translation>geht weiter mit einer Zeile, die vor ihrem Ende gezählt wurde</translation></message>
    <message><source>high</source><translation>hoch</translation></message>
    <message><source>history</source><translation>Verlauf</translation></message>
    <message><source>history.sqlite is unreadable: past events and charts are missing, but no records: restore the file from a backup, or delete it</source><translation>history.sqlite ist nicht lesbar: frühere Ereignisse und Diagramme fehlen, aber kein Record: eine Kopie zurücklegen oder die Datei entfernen</translation></message>
    <message><source>  in the preceding minute:</source><translation>  in der Minute davor:</translation></message>
    <message><source>idle</source><translation>ruht</translation></message>
    <message><source>indented line does not match the pattern</source><translation>die eingerückte Zeile passt nicht zum Muster</translation></message>
    <message><source>info</source><translation>Info</translation></message>
    <message><source>input was deleted or damaged before it was read</source><translation>Eingabe war fort oder beschädigt, bevor sie gelesen war</translation></message>
    <message><source>time is too far in the future</source><translation>Zeit liegt zu weit in der Zukunft</translation></message>
    <message><source>a value does not fit the type of its column</source><translation>ein Wert passt nicht zum Typ seiner Spalte</translation></message>
    <message><source>a NOT NULL column has no value</source><translation>eine NOT-NULL-Spalte hat keinen Wert</translation></message>
    <message><source>change event cannot be applied</source><translation>Änderungsereignis lässt sich nicht anwenden</translation></message>
    <message><source>message cannot be decoded with its schema</source><translation>Nachricht lässt sich mit ihrem Schema nicht dekodieren</translation></message>
    <message><source>partitioned-by value belongs to another partition: correct the producer, or create a new cluster with another partitioner or without partitioned-by</source><translation>Der Wert von partitioned-by gehört zu einer anderen Partition: Korrigieren Sie den Producer, oder erstellen Sie einen neuen Cluster mit einem anderen Partitioner oder ohne partitioned-by</translation></message>
    <message><source>integer above 2^53 cannot be represented exactly</source><translation>ganze Zahl über 2^53 lässt sich nicht genau halten</translation></message>
    <message><source>interval policy classes</source><translation>Intervallstrategie nach Klasse</translation></message>
    <message><source>the node had no shards</source><translation>er hatte keinen Shard</translation></message>
    <message><source>removed from the membership</source><translation>aus der Mitgliederliste entfernt</translation></message>
    <message><source>no leader is known</source><translation>kein Leader bekannt</translation></message>
    <message><source>the sink accepts rows again</source><translation>die Senke nimmt wieder Zeilen an</translation></message>
    <message><source>it was refused, or the standby has not caught up</source><translation>abgelehnt, oder der Standby hat nicht aufgeholt</translation></message>
    <message><source>its consumer was deleted</source><translation>sein Consumer wurde gelöscht</translation></message>
    <message><source>its last row is incomplete</source><translation>die letzte Zeile hat noch kein Ende</translation></message>
    <message><source>key field is missing</source><translation>das Schlüsselfeld fehlt</translation></message>
    <message><source>key is neither text nor a number</source><translation>der Schlüssel ist weder Text noch Zahl</translation></message>
    <message><source>key is not valid UTF-8</source><translation>der Schlüssel ist kein gültiges UTF-8</translation></message>
    <message><source>the leading machine is killed and restarts</source><translation>die führende Maschine wird hart beendet und startet neu</translation></message>
    <message><source>created a join token for nodes, valid for 24 hours</source><translation>Token für den Beitritt von Knoten erzeugt, 24 Stunden gültig</translation></message>
    <message><source>kill-leader</source><translation>Ausfall des Leaders</translation></message>
    <message><source>kill-leader: in progress</source><translation>Ausfall des Leaders: läuft noch</translation></message>
    <message><source>kill-node</source><translation>Ausfall Knoten</translation></message>
    <message><source>skipped: a copy of another file in the folder</source><translation>übersprungen: Kopie einer anderen Datei im Ordner</translation></message>
    <message><source>skipped: rotated, with no new rows</source><translation>übersprungen: rotiert, ohne neue Zeilen</translation></message>
    <message><source>line does not match the pattern</source><translation>die Zeile passt nicht zum Muster</translation></message>
    <message><source>line contains NUL bytes</source><translation>die Zeile enthält NUL-Bytes</translation></message>
    <message><source>line is a comment</source><translation>die Zeile ist ein Kommentar</translation></message>
    <message><source>line is blank</source><translation>die Zeile ist leer</translation></message>
    <message><source>lose-checkpoint</source><translation>Checkpoint weg, Shard</translation></message>
    <message><source>lost in a drill</source><translation>in einer Übung verloren</translation></message>
    <message><source>low</source><translation>niedrig</translation></message>
    <message><source>half-second moving average 100 %</source><translation>Mittel der letzten halben Sekunde 100 %</translation></message>
    <message><source>medium</source><translation>mittel</translation></message>
    <message><source>message has no value</source><translation>die Nachricht hat keinen Wert</translation></message>
    <message><source>messages</source><translation>Nachrichten</translation></message>
    <message><source>model</source><translation>Modell</translation></message>
    <message><source>more fields than columns</source><translation>mehr Felder als Spalten</translation></message>
    <message><source>elected by a majority</source><translation>von einer Mehrheit gewählt</translation></message>
    <message><source>move or split shards, or add nodes</source><translation>Shards verschieben oder teilen, oder mehr Knoten</translation></message>
    <message><source>moved</source><translation>umgezogen</translation></message>
    <message><source>moving</source><translation>zieht um</translation></message>
    <message><source>no engine is running on this data directory</source><translation>auf diesem Datenverzeichnis läuft keine Engine</translation></message>
    <message><source>this is the longest interval allowed</source><translation>dies ist das längste erlaubte Intervall</translation></message>
    <message><source>no decision was made</source><translation>keine Entscheidung getroffen</translation></message>
    <message><source>withdrawn because the shard map has changed</source><translation>zurückgezogen, weil sich die Shard-Zuordnung geändert hat</translation></message>
    <message><source>withdrawn because a node or shard is not reporting</source><translation>zurückgezogen, weil sich ein Knoten oder Shard nicht meldet</translation></message>
    <message><source>withdrawn because the expected load has changed</source><translation>zurückgezogen, weil sich die erwartete Last geändert hat</translation></message>
    <message><source>withdrawn because the recovery estimate has changed</source><translation>zurückgezogen, weil sich die geschätzte Wiederherstellung geändert hat</translation></message>
    <message><source>the control log's leader is partitioned for two seconds</source><translation>der Leader des Control-Logs ist zwei Sekunden lang abgetrennt</translation></message>
    <message><source>outcome unknown: the control log's leader has changed</source><translation>Ausgang unbekannt: der Leader des Control-Logs hat gewechselt</translation></message>
    <message><source>node exited</source><translation>Knoten gestoppt</translation></message>
    <message><source>node killed</source><translation>Knoten beendet</translation></message>
    <message><source>node silent</source><translation>Knoten stumm</translation></message>
    <message><source>not a JSON object</source><translation>kein JSON-Objekt</translation></message>
    <message><source>not queried: this view shows the stored files</source><translation>nicht abgefragt: diese Ansicht zeigt die gespeicherten Dateien</translation></message>
    <message><source>unknown: no checkpoint yet</source><translation>unbekannt: noch kein Checkpoint</translation></message>
    <message><source>nothing was lost</source><translation>nichts ging verloren</translation></message>
    <message><source>off</source><translation>aus</translation></message>
    <message><source>on</source><translation>an</translation></message>
    <message><source>open another cluster: the limit of open clusters is reached: close one</source><translation>weiteren Cluster öffnen: die Höchstzahl offener Cluster ist erreicht: einen schließen</translation></message>
    <message><source>operator</source><translation>Operator</translation></message>
    <message><source>other</source><translation>anderes</translation></message>
    <message><source>outputs</source><translation>Ausgaben</translation></message>
    <message><source>override: set manually</source><translation>von Hand gesetzt</translation></message>
    <message><source>partition-leader</source><translation>Leader abgetrennt</translation></message>
    <message><source>partition-leader: in progress</source><translation>Leader abgetrennt: läuft noch</translation></message>
    <message><source>planner</source><translation>Planer</translation></message>
    <message><source>plans are no longer throttled</source><translation>Pläne werden nicht mehr gedrosselt</translation></message>
    <message><source>poison</source><translation>Giftiger Record</translation></message>
    <message><source>predictor</source><translation>Prognose</translation></message>
    <message><source>propose</source><translation>vorschlagen</translation></message>
    <message><source>pushing</source><translation>sendet</translation></message>
    <message><source>quoted field does not close within the record limit</source><translation>ein Feld in Anführungszeichen schließt nicht innerhalb der Grenze</translation></message>
    <message><source>quoted field contains whole rows</source><translation>ein Feld in Anführungszeichen enthält ganze Zeilen</translation></message>
    <message><source>reactive (model in shadow mode: invalid forecast)</source><translation>reaktiv (Modell im Schattenbetrieb: ungültige Prognose)</translation></message>
    <message><source>reactive (no model so far)</source><translation>reaktiv (bisher kein Modell)</translation></message>
    <message><source>reactive (model loading)</source><translation>reaktiv (Modell lädt)</translation></message>
    <message><source>reactive (model on trial)</source><translation>reaktiv (Modell auf Probe)</translation></message>
    <message><source>reading</source><translation>wird gelesen</translation></message>
    <message><source>rebalance</source><translation>Knoten ausgleichen</translation></message>
    <message><source>record is longer than the limit</source><translation>der Record ist länger als erlaubt</translation></message>
    <message><source>recovery</source><translation>Recovery</translation></message>
    <message><source>refused</source><translation>abgelehnt</translation></message>
    <message><source>deleted or truncated</source><translation>gelöscht oder gekürzt</translation></message>
    <message><source>replaying</source><translation>holt nach</translation></message>
    <message><source>reshard</source><translation>Neuverteilung</translation></message>
    <message><source>restore</source><translation>Zurücksetzen</translation></message>
    <message><source>restored</source><translation>wiederhergestellt</translation></message>
    <message><source>restoring</source><translation>lädt</translation></message>
    <message><source>row was incomplete when its file was closed</source><translation>die Zeile war unfertig, als ihre Datei aufgegeben wurde</translation></message>
    <message><source>saved</source><translation>gesichert</translation></message>
    <message><source>scenario</source><translation>Szenario</translation></message>
    <message><source>several shards share one slot round-robin: merge them with each other first</source><translation>mehrere Shards teilen sich die Records eines Slots: erst diese miteinander zusammenlegen</translation></message>
    <message><source>sink</source><translation>Senke</translation></message>
    <message><source>slow-disk</source><translation>langsame Platte, Mitglied</translation></message>
    <message><source>it was undone</source><translation>er wurde rückgängig gemacht</translation></message>
    <message><source>source</source><translation>Quelle</translation></message>
    <message><source>start</source><translation>Start</translation></message>
    <message><source>starting</source><translation>startet</translation></message>
    <message><source>stop</source><translation>Stopp</translation></message>
    <message><source>stopping: input is closed and every shard takes a final checkpoint</source><translation>stoppt: keine Eingabe mehr, dann ein letzter Checkpoint jedes Shards</translation></message>
    <message><source>text follows a closing quote</source><translation>Text hinter schließendem Anführungszeichen</translation></message>
    <message><source>the cluster does not list it</source><translation>der Cluster führt die Partition nicht</translation></message>
    <message><source>the connection is lost</source><translation>die Verbindung ist abgerissen</translation></message>
    <message><source>the control log's leader was killed</source><translation>der Leader des Control-Logs wird abrupt beendet</translation></message>
    <message><source>the disk is full: the reserve was released so that checkpoints can finish</source><translation>die Platte ist voll: die Reserve wurde freigegeben, damit Checkpoints fertig werden</translation></message>
    <message><source>the engine has restarted</source><translation>die Engine wurde neu gestartet</translation></message>
    <message><source>the forecast error exceeded that of a half-second moving average, which is used instead</source><translation>die Prognosen irrten stärker als das Mittel der letzten halben Sekunde, das jetzt statt ihrer gilt</translation></message>
    <message><source>the least loaded node</source><translation>dem freiesten Knoten</translation></message>
    <message><source>the leader</source><translation>der Leader</translation></message>
    <message><source>the latest plan</source><translation>der neueste Plan</translation></message>
    <message><source>the uncordoned nodes are already balanced: no shard moves</source><translation>die nicht gesperrten Knoten sind schon ausgeglichen: kein Shard zieht um</translation></message>
    <message><source>the open proposal</source><translation>der offene Vorschlag</translation></message>
    <message><source>the unterminated row has ended: reading resumes</source><translation>die offene Zeile ist zu Ende: es wird weitergelesen</translation></message>
    <message><source>the plan was refused, or another change came first</source><translation>der Plan wurde abgelehnt, oder eine andere Änderung kam zuvor</translation></message>
    <message><source>the planner</source><translation>der Planer</translation></message>
    <message><source>the proposal is rejected</source><translation>der Vorschlag ist abgelehnt</translation></message>
    <message><source>the control log's leader did not change</source><translation>der Leader des Control-Logs hat nicht gewechselt</translation></message>
    <message><source>the source is available again: reading resumes</source><translation>die Quelle ist wieder verfügbar: es wird weitergelesen</translation></message>
    <message><source>the lookup table is available again: reading resumes</source><translation>die Lookup-Tabelle ist wieder verfügbar: es wird weitergelesen</translation></message>
    <message><source>there is no open proposal: see `proposals`</source><translation>es gibt keinen offenen Vorschlag</translation></message>
    <message><source>there is nothing to read: no topic matches the pattern: check it, or create one</source><translation>es gibt nichts zu lesen: kein Topic passt zum Muster: es prüfen oder eines anlegen</translation></message>
    <message><source>disk space is available again: reading resumes</source><translation>es ist wieder Platz: es wird weitergelesen</translation></message>
    <message><source>time cannot be parsed</source><translation>die Zeit ist nicht lesbar</translation></message>
    <message><source>too few fields</source><translation>zu wenige Felder</translation></message>
    <message><source>undo: there is no change to undo: see `plans`</source><translation>es gibt keine Änderung, die sich rückgängig machen lässt</translation></message>
    <message><source>unowned</source><translation>ohne Knoten</translation></message>
    <message><source>up</source><translation>läuft</translation></message>
    <message><source>value field is missing</source><translation>das Wertfeld fehlt</translation></message>
    <message><source>value exceeds the largest number</source><translation>der Wert ist größer als die größte Zahl</translation></message>
    <message><source>value is not a number</source><translation>der Wert ist keine Zahl</translation></message>
    <message><source>waiting</source><translation>wartet</translation></message>
    <message><source>queued</source><translation>in der Warteschlange</translation></message>
    <message><source>warning</source><translation>Warnung</translation></message>
    <message><source>filtered out by --where</source><translation>von --where ausgefiltert</translation></message>
    <message><source>a field used in arithmetic is not numeric</source><translation>ein Ausdruck rechnet mit einem Feld, das keine Zahl ist</translation></message>
    <message><source>an expression is null, e.g. after a division by zero</source><translation>ein Ausdruck hat keinen Wert, etwa nach einer Division durch null</translation></message>
    <message><source>an expression failed: overflow, text too long, or invalid JSON</source><translation>ein Ausdruck schlug fehl: ein Überlauf, ein zu langer Text oder kein JSON</translation></message>
    <message><source>unknown function</source><translation>diese Funktion gibt es nicht</translation></message>
    <message><source>the closing parenthesis is missing</source><translation>die schließende Klammer fehlt</translation></message>
    <message><source>only FILTER (WHERE ...) and AS NAME may follow a call</source><translation>auf eine Funktion dürfen nur FILTER (WHERE ...) und AS NAME folgen</translation></message>
    <message><source>it needs a field</source><translation>ein Feld fehlt</translation></message>
    <message><source>it needs a number from 0 to 1 after the field</source><translation>hinter dem Feld fehlt eine Zahl von 0 bis 1</translation></message>
    <message><source>unexpected text after the field</source><translation>hinter dem Feld steht Text</translation></message>
    <message><source>a function is missing</source><translation>eine Funktion fehlt</translation></message>
    <message><source>it appears twice, but column names must be unique</source><translation>es steht doppelt, und Spalten brauchen verschiedene Namen</translation></message>
    <message><source>the buffer box replica is writable again</source><translation>das Replikat der Pufferboxen ist wieder beschreibbar</translation></message>
    <message><source>stopping after a final checkpoint of every shard</source><translation>Ende nach einem letzten Checkpoint jedes Shards</translation></message>
    <message><source>the target is unavailable</source><translation>das Ziel ist nicht verfügbar</translation></message>
    <message><source>the machine is being drained</source><translation>die Maschine wird geleert</translation></message>
    <message><source>the machine receives its share</source><translation>die Maschine erhält ihren Anteil</translation></message>
    <message><source>the forecast load is uneven</source><translation>die erwartete Last ist ungleich verteilt</translation></message>
    <message><source>requested by an operator</source><translation>von Hand angefordert</translation></message>
    <message><source>the partitions are already balanced</source><translation>die Partitionen sind schon gleichmäßig verteilt</translation></message>
    <message><source>the worker stopped responding and was killed</source><translation>der Worker antwortete nicht mehr und wurde beendet</translation></message>
    <message><source>no machine is available: start or add a machine with the role node</source><translation>keine Maschine ist verfügbar: eine Maschine mit der Rolle node starten oder hinzufügen</translation></message>
    <message><source>shard {shard}: no such shard</source><translation>Shard {shard} gibt es nicht</translation></message>
    <message><source>see `shards`</source><translation>siehe `shards`</translation></message>
    <message><source>node {node}: no such node</source><translation>Knoten {node} gibt es nicht</translation></message>
    <message><source>see `nodes`</source><translation>siehe `nodes`</translation></message>
    <message><source>use 0 to {last}</source><translation>Wählen Sie 0 bis {last}</translation></message>
    <message><source>there is no such machine</source><translation>Diese Maschine gibt es nicht</translation></message>
    <message><source>check the name</source><translation>Prüfen Sie den Namen</translation></message>
    <message><source>there is no such member</source><translation>Dieses Mitglied gibt es nicht</translation></message>
    <message><source>choose a follower</source><translation>Wählen Sie einen Follower</translation></message>
    <message><source>savepoint '{name}' does not exist</source><translation>Den Savepoint „{name}“ gibt es nicht</translation></message>
    <message><source>check the list of savepoints</source><translation>Prüfen Sie die Liste der Savepoints</translation></message>
    <message><source>cancel: no such plan is in progress</source><translation>Abbrechen: Dieser Plan läuft nicht</translation></message>
    <message><source>see `plans`</source><translation>siehe `plans`</translation></message>
    <message><source>no loads are known yet</source><translation>Es sind noch keine Lasten bekannt</translation></message>
    <message><source>try again in a few seconds</source><translation>Versuchen Sie es in einigen Sekunden erneut</translation></message>
    <message><source>read the history: this engine keeps none</source><translation>Diese Engine führt keinen Verlauf</translation></message>
    <message><source>set a history size above 0</source><translation>Setzen Sie die Größe des Verlaufs über 0</translation></message>
    <message><source>the engine is still starting</source><translation>Die Engine startet noch</translation></message>
    <message><source>try again in a moment</source><translation>Versuchen Sie es gleich erneut</translation></message>
    <message><source>the engine is stopping</source><translation>Die Engine wird beendet</translation></message>
    <message><source>restart it first</source><translation>Starten Sie sie zuerst neu</translation></message>
    <message><source>the leader is still starting</source><translation>Der Leader startet noch</translation></message>
    <message><source>a leader change is in progress</source><translation>Der Leader wechselt gerade</translation></message>
    <message><source>the control log's leader has changed: the command may or may not have been applied</source><translation>Der Leader hat gewechselt, daher ist offen, ob der Befehl ausgeführt wurde</translation></message>
    <message><source>check, and repeat it if needed</source><translation>Prüfen Sie es, und wiederholen Sie ihn bei Bedarf</translation></message>
    <message><source>the engine did not reply: it is overloaded or unreachable</source><translation>Die Engine hat nicht geantwortet: Sie ist überlastet oder nicht erreichbar</translation></message>
    <message><source>try again</source><translation>Versuchen Sie es erneut</translation></message>
    <message><source>too many commands are waiting</source><translation>Zu viele Befehle warten</translation></message>
    <message><source>{count} shard map changes are already waiting for the disk</source><translation>{count} Änderungen der Shard-Zuordnung warten bereits auf die Platte</translation></message>
    <message><source>{count} lookups are already waiting</source><translation>{count} Suchen warten bereits</translation></message>
    <message><source>{count} consoles are already connected</source><translation>Es sind bereits {count} Konsolen verbunden</translation></message>
    <message><source>close one and connect again</source><translation>Schließen Sie eine, und verbinden Sie sich erneut</translation></message>
    <message><source>start a plan: {count} are already in progress</source><translation>Es laufen bereits {count} Pläne</translation></message>
    <message><source>wait, or cancel one</source><translation>Warten Sie, oder brechen Sie einen ab</translation></message>
    <message><source>the limit of {count} savepoints is reached</source><translation>Die Grenze von {count} Savepoints ist erreicht</translation></message>
    <message><source>release one first</source><translation>Geben Sie zuerst einen frei</translation></message>
    <message><source>{actor} has read-only access: this key has the role viewer</source><translation>{actor} darf nur lesen: Dieser Schlüssel hat die Rolle viewer</translation></message>
    <message><source>use a key with the role operator</source><translation>Verwenden Sie einen Schlüssel mit der Rolle operator</translation></message>
    <message><source>the cluster's data format is not converted yet</source><translation>Das Datenformat des Clusters ist noch nicht umgewandelt</translation></message>
    <message><source>start every machine with this version</source><translation>Starten Sie jede Maschine mit dieser Version</translation></message>
    <message><source>the shard map is at version {version}, not {expected}: it has changed</source><translation>Die Shard-Zuordnung hat Version {version} statt {expected}</translation></message>
    <message><source>review the change and try again</source><translation>Prüfen Sie die Änderung, und versuchen Sie es erneut</translation></message>
    <message><source>the partition table has changed</source><translation>Die Partitionstabelle hat sich geändert</translation></message>
    <message><source>shard {shard} is at epoch {epoch}: another command has moved it</source><translation>Shard {shard} hat Epoche {epoch}: Ein anderer Befehl hat ihn verschoben</translation></message>
    <message><source>check its current owner</source><translation>Prüfen Sie seinen jetzigen Knoten</translation></message>
    <message><source>shard {shard} is already being moved, restored, split or merged</source><translation>Shard {shard} wird bereits verschoben, wiederhergestellt, geteilt oder zusammengelegt</translation></message>
    <message><source>wait until that finishes</source><translation>Warten Sie das Ende ab</translation></message>
    <message><source>shard {shard} is already being moved or restored</source><translation>Shard {shard} wird bereits verschoben oder wiederhergestellt</translation></message>
    <message><source>shard {shard} is being split or merged</source><translation>Shard {shard} wird geteilt oder zusammengelegt</translation></message>
    <message><source>shard {shard} is still being merged</source><translation>Shard {shard} wird noch zusammengelegt</translation></message>
    <message><source>cancel the move of shard {shard}: it is not moving, or already has its new owner</source><translation>Shard {shard} zieht nicht um oder ist schon am Ziel</translation></message>
    <message><source>undo the move instead</source><translation>Machen Sie den Umzug stattdessen rückgängig</translation></message>
    <message><source>shard {shard} has only one slot</source><translation>Shard {shard} hat nur einen Slot</translation></message>
    <message><source>move it to a node of its own, or spread its key with `isolate KEY --over 2`</source><translation>Geben Sie ihm einen eigenen Knoten, oder verteilen Sie seinen Schlüssel mit `isolate KEY --over 2`</translation></message>
    <message><source>shard {shard} cannot share its slot: a stage needs all rows of a key in one shard</source><translation>Shard {shard} kann seinen Slot nicht teilen: Eine Stufe braucht alle Zeilen eines Schlüssels in einem Shard</translation></message>
    <message><source>move the shard instead</source><translation>Verschieben Sie den Shard stattdessen</translation></message>
    <message><source>shard {shard} cannot be split: it only logs the source's records</source><translation>Shard {shard} lässt sich nicht teilen: Er protokolliert nur die Records der Quelle</translation></message>
    <message><source>split a shard of a stage; see `stages`</source><translation>Teilen Sie einen Shard einer Stufe</translation></message>
    <message><source>shard {shard} and shard {other} cannot be merged: they belong to stages {stage} and {other_stage}</source><translation>Shard {shard} und Shard {other} gehören zu den Stufen {stage} und {other_stage}</translation></message>
    <message><source>choose two shards of one stage; see `stages`</source><translation>Wählen Sie zwei Shards einer Stufe</translation></message>
    <message><source>merge shard {other} into shard {shard}: they belong to different partitions</source><translation>Shard {other} und Shard {shard} gehören zu verschiedenen Partitionen</translation></message>
    <message><source>choose two shards of one partition</source><translation>Wählen Sie zwei Shards einer Partition</translation></message>
    <message><source>shards cannot be split or merged while records are routed by class</source><translation>Beim Routing nach Klassen lassen sich Shards nicht teilen oder zusammenlegen</translation></message>
    <message><source>start with --routing keyed in a new data directory</source><translation>Starten Sie mit --routing keyed in einem neuen Datenverzeichnis</translation></message>
    <message><source>node {node} is leaving</source><translation>Knoten {node} wird entfernt</translation></message>
    <message><source>choose another node</source><translation>Wählen Sie einen anderen Knoten</translation></message>
    <message><source>node {node} has left or is leaving</source><translation>Knoten {node} ist oder wird entfernt</translation></message>
    <message><source>move the shards to another node instead</source><translation>Verschieben Sie die Shards stattdessen auf einen anderen Knoten</translation></message>
    <message><source>node {node} is down: its machine is stopped or unreachable</source><translation>Knoten {node} ist ausgefallen: Seine Maschine ist gestoppt oder nicht erreichbar</translation></message>
    <message><source>wait until it recovers, or choose another node</source><translation>Warten Sie, oder wählen Sie einen anderen Knoten</translation></message>
    <message><source>node {node} is already restarting</source><translation>Knoten {node} startet bereits neu</translation></message>
    <message><source>wait until it is up</source><translation>Warten Sie, bis er läuft</translation></message>
    <message><source>drain node {node}: shards are moving to it</source><translation>Auf Knoten {node} ziehen gerade Shards</translation></message>
    <message><source>wait until that finishes, or cancel it</source><translation>Warten Sie das Ende ab, oder brechen Sie es ab</translation></message>
    <message><source>drain node {node}: no other node can take its shards</source><translation>Kein anderer Knoten kann die Shards von Knoten {node} übernehmen</translation></message>
    <message><source>start with more --nodes, or uncordon one with `cordon --lift`</source><translation>Starten Sie mit mehr --nodes, oder entsperren Sie einen Knoten</translation></message>
    <message><source>standby shard {shard}: there is no other node</source><translation>Für ein Standby von Shard {shard} gibt es keinen anderen Knoten</translation></message>
    <message><source>start with more --nodes</source><translation>Starten Sie mit mehr --nodes</translation></message>
    <message><source>cordon: no node would be left for the shards</source><translation>Für die Shards bliebe kein Knoten</translation></message>
    <message><source>uncordon another one first</source><translation>Entsperren Sie zuerst einen anderen</translation></message>
    <message><source>no other machine can take partitions</source><translation>Keine andere Maschine kann Partitionen übernehmen</translation></message>
    <message><source>start, add or uncordon one</source><translation>Starten oder entsperren Sie eine, oder fügen Sie eine hinzu</translation></message>
    <message><source>machine {machine} is unreachable, leaving or not a node</source><translation>Maschine {machine} ist nicht erreichbar, wird entfernt oder ist kein Knoten</translation></message>
    <message><source>choose another one</source><translation>Wählen Sie eine andere</translation></message>
    <message><source>machine {machine} is drained</source><translation>Maschine {machine} ist geleert</translation></message>
    <message><source>uncordon it first</source><translation>Entsperren Sie sie zuerst</translation></message>
    <message><source>machine {machine} is down</source><translation>Maschine {machine} ist ausgefallen</translation></message>
    <message><source>wait until it recovers</source><translation>Warten Sie, bis sie wieder läuft</translation></message>
    <message><source>without {machine} there would be no quorum</source><translation>Ohne {machine} gäbe es kein Quorum</translation></message>
    <message><source>start or add control machines</source><translation>Starten Sie Control-Maschinen, oder fügen Sie welche hinzu</translation></message>
    <message><source>this member is already the leader</source><translation>Dieses Mitglied ist bereits der Leader</translation></message>
    <message><source>this member is unreachable or still catching up</source><translation>Dieses Mitglied ist nicht erreichbar oder holt noch auf</translation></message>
    <message><source>wait, or choose another one</source><translation>Warten Sie, oder wählen Sie ein anderes</translation></message>
    <message><source>{command}: the control log has only one member</source><translation>{command}: Das Control-Log hat nur ein Mitglied</translation></message>
    <message><source>start the engine with --members 3; in a cluster, stop a machine</source><translation>Starten Sie die Engine mit --members 3, oder stoppen Sie im Cluster eine Maschine</translation></message>
    <message><source>this command applies to one partition</source><translation>Dieser Befehl gilt für eine Partition</translation></message>
    <message><source>add --partition</source><translation>Geben Sie --partition an</translation></message>
    <message><source>the plan has no steps</source><translation>Der Plan hat keine Schritte</translation></message>
    <message><source>add at least one</source><translation>Fügen Sie mindestens einen hinzu</translation></message>
    <message><source>plan {plan} has already finished</source><translation>Plan {plan} ist bereits beendet</translation></message>
    <message><source>undo plan {plan}: it is in progress</source><translation>Plan {plan} läuft noch</translation></message>
    <message><source>wait until it finishes, or cancel it</source><translation>Warten Sie sein Ende ab, oder brechen Sie ihn ab</translation></message>
    <message><source>undo plan {plan}: plan {undo} is already undoing it</source><translation>Plan {undo} macht Plan {plan} bereits rückgängig</translation></message>
    <message><source>wait until it finishes</source><translation>Warten Sie sein Ende ab</translation></message>
    <message><source>plan {plan} was already undone by plan {undo}</source><translation>Plan {undo} hat Plan {plan} bereits rückgängig gemacht</translation></message>
    <message><source>undo that one instead</source><translation>Machen Sie stattdessen jenen rückgängig</translation></message>
    <message><source>plan {plan} changed nothing: there is nothing to undo</source><translation>Plan {plan} hat nichts geändert, was sich rückgängig machen ließe</translation></message>
    <message><source>shard {shard} has since been changed by a later plan or a recovery</source><translation>Ein späterer Plan oder eine Wiederherstellung hat Shard {shard} seitdem geändert</translation></message>
    <message><source>undo the later change first, or move the shard</source><translation>Machen Sie zuerst die spätere Änderung rückgängig, oder verschieben Sie den Shard</translation></message>
    <message><source>another drill is in progress</source><translation>Eine andere Übung läuft</translation></message>
    <message><source>shard {shard} has no checkpoint yet</source><translation>Shard {shard} hat noch keinen Checkpoint</translation></message>
    <message><source>try again after it has processed records</source><translation>Versuchen Sie es erneut, wenn er Records verarbeitet hat</translation></message>
    <message><source>{checkpoint} of shard {shard} has just expired</source><translation>{checkpoint} von Shard {shard} ist soeben verfallen</translation></message>
    <message><source>use a later one</source><translation>Wählen Sie einen späteren</translation></message>
    <message><source>{checkpoint} of shard {shard} predates a split or merge</source><translation>{checkpoint} von Shard {shard} ist älter als eine Teilung oder Zusammenlegung</translation></message>
    <message><source>frames {first}..{last} of shard {shard} were deleted by retention: they cannot be replayed</source><translation>Die Frames {first}..{last} von Shard {shard} sind durch die Aufbewahrung gelöscht</translation></message>
    <message><source>use a later checkpoint</source><translation>Wählen Sie einen späteren Checkpoint</translation></message>
    <message><source>savepoint '{name}' already exists</source><translation>Den Savepoint „{name}“ gibt es bereits</translation></message>
    <message><source>choose another name, or release it</source><translation>Wählen Sie einen anderen Namen, oder geben Sie ihn frei</translation></message>
    <message><source>interval of {interval} ms: out of range</source><translation>Ein Intervall von {interval} ms ist nicht möglich</translation></message>
    <message><source>use 10 to 600000 ms, or auto</source><translation>Wählen Sie 10 bis 600000 ms oder auto</translation></message>
    <message><source>no fields were found</source><translation>Es wurden keine Felder gefunden</translation></message>
    <message><source>choose another format, or add a named group such as (?&lt;name&gt;...)</source><translation>Wählen Sie ein anderes Format, oder ergänzen Sie eine benannte Gruppe wie (?&lt;name&gt;...)</translation></message>
    <message><source>save {file}: {cause}</source><translation>{file} speichern: {cause}</translation></message>
    <message><source>choose another folder or free some space</source><translation>Wählen Sie einen anderen Ordner, oder schaffen Sie Platz</translation></message>
    <message><source>save {file}: unknown file extension</source><translation>{file} speichern: unbekannte Dateiendung</translation></message>
    <message><source>use .png, .svg or .csv</source><translation>Verwenden Sie .png, .svg oder .csv</translation></message>
    <message><source>save {file}: this page has no table</source><translation>{file} speichern: Diese Seite hat keine Tabelle</translation></message>
    <message><source>use .png or .svg</source><translation>Verwenden Sie .png oder .svg</translation></message>
    <message><source>not sent: the engine is not responding</source><translation>nicht gesendet: Die Engine antwortet nicht</translation></message>
    <message><source>wait until it reconnects</source><translation>Warten Sie auf die Verbindung</translation></message>
    <message><source>not sent: the engine has failed</source><translation>nicht gesendet: Die Engine ist ausgefallen</translation></message>
    <message><source>restart it to resume</source><translation>Starten Sie sie neu</translation></message>
    <message><source>not sent: the engine uses another protocol</source><translation>nicht gesendet: Die Engine verwendet ein anderes Protokoll</translation></message>
    <message><source>use a console of its version</source><translation>Verwenden Sie eine Konsole ihrer Version</translation></message>
    <message><source>not sent: the console is showing the past</source><translation>nicht gesendet: Die Konsole zeigt die Vergangenheit</translation></message>
    <message><source>return to live first</source><translation>Kehren Sie zuerst zur Gegenwart zurück</translation></message>
    <message><source>not sent: the console is read-only</source><translation>nicht gesendet: Die Konsole darf nur lesen</translation></message>
    <message><source>reopen it with changes allowed</source><translation>Öffnen Sie sie mit Schreibrecht</translation></message>
    <message><source>not sent: the command queue is full</source><translation>nicht gesendet: Die Warteschlange der Befehle ist voll</translation></message>
    <message><source>Written by an earlier or later release</source><translation>Von einer anderen Version geschrieben</translation></message>
    <message><source>The metrics could not be served</source><translation>Die Metriken sind nicht abrufbar</translation></message>
    <message><source>A change of the shard map was committed</source><translation>Änderung der Shard-Zuordnung festgeschrieben</translation></message>
    <message><source>A checkpoint was committed</source><translation>Checkpoint festgeschrieben</translation></message>
    <message><source>A client has sent a command</source><translation>Befehl empfangen</translation></message>
    <message><source>A checkpoint is damaged or missing</source><translation>Checkpoint beschädigt oder nicht vorhanden</translation></message>
    <message><source>A checkpoint is valid again</source><translation>Checkpoint wieder gültig</translation></message>
    <message><source>A shard has no valid checkpoint</source><translation>Shard ohne gültigen Checkpoint</translation></message>
    <message><source>The copies of a buffer box are being repaired</source><translation>Kopien einer Buffer Box werden repariert</translation></message>
    <message><source>A shard has a new checkpoint interval</source><translation>Neues Checkpoint-Intervall</translation></message>
    <message><source>A disk is low on space or full</source><translation>Platte knapp oder voll</translation></message>
    <message><source>A disk has free space again</source><translation>Platte hat wieder Platz</translation></message>
    <message><source>The disk reserve was released for checkpoints</source><translation>Plattenreserve für Checkpoints freigegeben</translation></message>
    <message><source>The broker does not accept the input log</source><translation>Broker nimmt das Eingabe-Log nicht an</translation></message>
    <message><source>The broker accepts the input log again</source><translation>Broker nimmt das Eingabe-Log wieder an</translation></message>
    <message><source>The checkpoint storage is unavailable</source><translation>Checkpoint-Speicher nicht verfügbar</translation></message>
    <message><source>The checkpoint storage is available again</source><translation>Checkpoint-Speicher wieder verfügbar</translation></message>
    <message><source>Obsolete data could not be deleted</source><translation>Veraltete Daten nicht gelöscht</translation></message>
    <message><source>A drill has started</source><translation>Übung begonnen</translation></message>
    <message><source>A drill has finished</source><translation>Übung beendet</translation></message>
    <message><source>A demo has reached its next step</source><translation>Nächster Schritt der Demo</translation></message>
    <message><source>The engine is stopping</source><translation>Engine wird beendet</translation></message>
    <message><source>The engine has stopped cleanly</source><translation>Engine sauber beendet</translation></message>
    <message><source>The engine has stopped with an error</source><translation>Engine mit einem Fehler beendet</translation></message>
    <message><source>The engine has started on existing data</source><translation>Engine auf vorhandenen Daten gestartet</translation></message>
    <message><source>The control log has another leader</source><translation>Neuer Leader</translation></message>
    <message><source>Checkpoints pass verification again</source><translation>Checkpoints wieder gültig</translation></message>
    <message><source>A task has changed the job</source><translation>Job geändert</translation></message>
    <message><source>A task has failed to change the job</source><translation>Änderung des Jobs fehlgeschlagen</translation></message>
    <message><source>The history cannot be read or written</source><translation>Verlauf nicht les- oder schreibbar</translation></message>
    <message><source>An interval or the interval policy was set</source><translation>Intervall oder Intervallregel gesetzt</translation></message>
    <message><source>The intervals were compared with a single one</source><translation>Intervalle mit einem einheitlichen verglichen</translation></message>
    <message><source>A recovery would exceed the target</source><translation>Wiederherstellungsziel verfehlt</translation></message>
    <message><source>The recovery target is met again</source><translation>Wiederherstellungsziel wieder erreicht</translation></message>
    <message><source>A shard, node or machine has a new assignment</source><translation>Zuordnung geändert</translation></message>
    <message><source>A move has started</source><translation>Umzug begonnen</translation></message>
    <message><source>A move has finished</source><translation>Umzug beendet</translation></message>
    <message><source>A move was cancelled</source><translation>Umzug abgebrochen</translation></message>
    <message><source>A shard was merged into another</source><translation>Shards zusammengelegt</translation></message>
    <message><source>Rebalancing is slowed to protect the latency</source><translation>Pläne gedrosselt</translation></message>
    <message><source>Rebalancing runs at full speed again</source><translation>Pläne nicht mehr gedrosselt</translation></message>
    <message><source>A step of a rebalancing plan has another target</source><translation>Schritt eines Plans umgeleitet</translation></message>
    <message><source>The planner proposes a rebalancing plan</source><translation>Neuer Vorschlag</translation></message>
    <message><source>A proposal was accepted</source><translation>Vorschlag angenommen</translation></message>
    <message><source>The effect of a proposal was measured</source><translation>Wirkung eines Vorschlags gemessen</translation></message>
    <message><source>Automatic rebalancing was suspended</source><translation>Automatischer Ausgleich ausgesetzt</translation></message>
    <message><source>A move has reached its next phase</source><translation>Umzug in der nächsten Phase</translation></message>
    <message><source>The autoscaling settings have changed</source><translation>Autoscaling geändert</translation></message>
    <message><source>Autoscaling proposes another number of nodes</source><translation>Andere Knotenzahl vorgeschlagen</translation></message>
    <message><source>Autoscaling has ordered nodes</source><translation>Knoten angefordert</translation></message>
    <message><source>Autoscaling reduces the number of nodes</source><translation>Knotenzahl wird verringert</translation></message>
    <message><source>A node has joined</source><translation>Knoten hinzugekommen</translation></message>
    <message><source>A node was released</source><translation>Knoten freigegeben</translation></message>
    <message><source>The effect of a scaling action was measured</source><translation>Wirkung einer Skalierung gemessen</translation></message>
    <message><source>The provisioner has failed</source><translation>Provisioner fehlgeschlagen</translation></message>
    <message><source>The provisioner works again</source><translation>Provisioner arbeitet wieder</translation></message>
    <message><source>A shard was prepared for a forecast peak</source><translation>Shard auf eine Spitze vorbereitet</translation></message>
    <message><source>A partition was assigned to a machine</source><translation>Partition zugewiesen</translation></message>
    <message><source>A partition is running</source><translation>Partition läuft</translation></message>
    <message><source>An operator has failed on a record</source><translation>Operator an einem Record gescheitert</translation></message>
    <message><source>A record was written to the dead-letter log</source><translation>Record im Dead-Letter-Log</translation></message>
    <message><source>Load estimates come from another source</source><translation>Andere Quelle der Lastschätzung</translation></message>
    <message><source>The model's state has changed</source><translation>Zustand des Modells geändert</translation></message>
    <message><source>The model's forecasts are not used</source><translation>Prognosen des Modells werden nicht verwendet</translation></message>
    <message><source>The model's forecasts are used again</source><translation>Prognosen des Modells werden wieder verwendet</translation></message>
    <message><source>Autoscaling has started or stopped using the forecast</source><translation>Autoscaling wechselt zwischen Prognose und Reaktion</translation></message>
    <message><source>Higher load was declared</source><translation>Höhere Last angekündigt</translation></message>
    <message><source>A load history was imported</source><translation>Lastverlauf importiert</translation></message>
    <message><source>A node has failed</source><translation>Knoten ausgefallen</translation></message>
    <message><source>A node does not respond</source><translation>Knoten antwortet nicht</translation></message>
    <message><source>A node has exited</source><translation>Knoten beendet</translation></message>
    <message><source>A node was restarted</source><translation>Knoten neu gestartet</translation></message>
    <message><source>Shards fail over to other nodes</source><translation>Shards wechseln auf andere Knoten</translation></message>
    <message><source>A shard has recovered</source><translation>Shard wiederhergestellt</translation></message>
    <message><source>A partition fails over to another machine</source><translation>Partition wechselt auf eine andere Maschine</translation></message>
    <message><source>A partition's worker has failed</source><translation>Worker einer Partition ausgefallen</translation></message>
    <message><source>A failover has finished</source><translation>Failover beendet</translation></message>
    <message><source>A peer's key was refused</source><translation>Schlüssel abgelehnt</translation></message>
    <message><source>A peer's role does not permit its message</source><translation>Nachricht abgelehnt</translation></message>
    <message><source>A shard was rewound to a checkpoint</source><translation>Shard auf einen Checkpoint zurückgesetzt</translation></message>
    <message><source>A savepoint was created</source><translation>Savepoint angelegt</translation></message>
    <message><source>A savepoint was released</source><translation>Savepoint freigegeben</translation></message>
    <message><source>A savepoint can no longer be used</source><translation>Savepoint nicht mehr verwendbar</translation></message>
    <message><source>A sink does not accept rows</source><translation>Senke nimmt keine Zeilen an</translation></message>
    <message><source>A sink accepts rows again</source><translation>Senke nimmt wieder Zeilen an</translation></message>
    <message><source>A source reports something notable</source><translation>Hinweis einer Quelle</translation></message>
    <message><source>A source cannot be read</source><translation>Quelle nicht lesbar</translation></message>
    <message><source>A source is read again</source><translation>Quelle wird wieder gelesen</translation></message>
    <message><source>Rows were rejected</source><translation>Zeilen abgelehnt</translation></message>
    <message><source>Input was deleted before it was read</source><translation>Eingabe vor dem Lesen gelöscht</translation></message>
    <message><source>Rows arrived after their watermark</source><translation>Verspätete Zeilen</translation></message>
    <message><source>An expression has failed and gave NULL</source><translation>Ausdruck fehlgeschlagen, Ergebnis NULL</translation></message>
    <message><source>Retractions had no matching row</source><translation>Rücknahmen ohne passende Zeile</translation></message>
    <message><source>Messages that the broker had lost were written again</source><translation>Vom Broker verlorene Nachrichten neu geschrieben</translation></message>
    <message><source>The engine does not report</source><translation>Engine meldet sich nicht</translation></message>
    <message><source>The cluster has no leader</source><translation>Der Cluster hat keinen Leader</translation></message>
    <message><source>A disk has reached its reserve</source><translation>Platte voll</translation></message>
    <message><source>The cluster's broker is unavailable</source><translation>Broker nicht verfügbar</translation></message>
    <message><source>A lookup table cannot be read</source><translation>Lookup-Tabelle nicht lesbar</translation></message>
    <message><source>Checkpoints fail verification</source><translation>Checkpoints ungültig</translation></message>
    <message><source>A machine is unreachable</source><translation>Maschine nicht erreichbar</translation></message>
    <message><source>The job of a materialized view or sink is down</source><translation>Job einer View oder Senke ausgefallen</translation></message>
    <message><source>A partition is down</source><translation>Partition ausgefallen</translation></message>
    <message><source>Shards are down</source><translation>Shards ausgefallen</translation></message>
    <message><source>The leader changes often</source><translation>Häufige Leader-Wechsel</translation></message>
    <message><source>Behind, because a function is slow</source><translation>Rückstand durch eine langsame Funktion</translation></message>
    <message><source>Behind, because one key has most rows</source><translation>Rückstand durch einen heißen Schlüssel</translation></message>
    <message><source>Behind, because a join multiplies its rows</source><translation>Rückstand durch einen vervielfachenden Join</translation></message>
    <message><source>Behind, because a stage is slow</source><translation>Rückstand durch eine langsame Stufe</translation></message>
    <message><source>Behind, because lookups are slow</source><translation>Rückstand durch langsame Lookups</translation></message>
    <message><source>Behind, because a sink is slow</source><translation>Rückstand durch eine langsame Senke</translation></message>
    <message><source>Behind, because a disk is slow</source><translation>Rückstand durch eine langsame Platte</translation></message>
    <message><source>State on disk slows the job</source><translation>Zustand auf der Platte bremst den Job</translation></message>
    <message><source>Behind, because a machine lacks processor time</source><translation>Rückstand durch fehlende Prozessorzeit</translation></message>
    <message><source>Behind, for the reason in the alert's text</source><translation>Rückstand</translation></message>
    <message><source>A quiet input holds back the watermark</source><translation>Eine stille Eingabe hält das Watermark auf</translation></message>
    <message><source>Many rows are rejected</source><translation>Viele Zeilen abgelehnt</translation></message>
    <message><source>Many rows are late</source><translation>Viele Zeilen verspätet</translation></message>
    <message><source>A view or sink is in error because of a row</source><translation>Sicht oder Senke wegen einer Zeile fehlerhaft</translation></message>
    <message><source>An expression fails for many rows</source><translation>Ausdruck schlägt für viele Zeilen fehl</translation></message>
    <message><source>A disk is low on space</source><translation>Platte knapp</translation></message>
    <message><source>The input is far below its usual rate</source><translation>Eingabe weit unter dem Üblichen</translation></message>
    <message><source>The forecast load exceeds the capacity</source><translation>Erwartete Last über der Kapazität</translation></message>
    <message><source>The job is working off a backlog</source><translation>Job arbeitet einen Rückstand ab</translation></message>
    <message><source>A disk will be full soon</source><translation>Platte bald voll</translation></message>
    <message><source>The broker will soon delete unread input</source><translation>Broker löscht bald ungelesene Eingabe</translation></message>
</context>
<context>
    <name>Qt</name>
    <message><source>%1&#xa;Directory not found.&#xa;Please verify the correct directory name was given.</source><translation>%1&#xa;Verzeichnis nicht gefunden.&#xa;Stimmt der Name?</translation></message>
    <message><source>%1&#xa;File not found.&#xa;Please verify the correct file name was given.</source><translation>%1&#xa;Datei nicht gefunden.&#xa;Stimmt der Name?</translation></message>
    <message><source>%1 already exists.&#xa;Do you want to replace it?</source><translation>%1 gibt es schon.&#xa;Soll die Datei ersetzt werden?</translation></message>
    <message><source>All Files (*)</source><translation>Alle Dateien (*)</translation></message>
    <message><source>All files (*)</source><translation>Alle Dateien (*)</translation></message>
    <message><source>Alt</source><translation>Alt</translation></message>
    <message><source>Apply</source><translation>Anwenden</translation></message>
    <message><source>Are you sure you want to delete '%1'?</source><translation>„%1“ wirklich löschen?</translation></message>
    <message><source>Back</source><translation>Zurück</translation></message>
    <message><source>Backspace</source><translation>Rücktaste</translation></message>
    <message><source>Bottom</source><translation>Ende</translation></message>
    <message><source>&amp;Cancel</source><translation>&amp;Abbrechen</translation></message>
    <message><source>Change to detail view mode</source><translation>Mit Details zeigen</translation></message>
    <message><source>Change to list view mode</source><translation>Als Liste zeigen</translation></message>
    <message><source>&amp;Choose</source><translation>&amp;Wählen</translation></message>
    <message><source>&amp;Close</source><translation>&amp;Schließen</translation></message>
    <message><source>Computer</source><translation>Rechner</translation></message>
    <message><source>&amp;Copy</source><translation>&amp;Kopieren</translation></message>
    <message><source>Copy &amp;Link Location</source><translation>&amp;Linkadresse kopieren</translation></message>
    <message><source>Could not delete directory.</source><translation>Das Verzeichnis ließ sich nicht löschen.</translation></message>
    <message><source>Create a New Folder</source><translation>Neuen Ordner anlegen</translation></message>
    <message><source>Create New Folder</source><translation>Neuen Ordner anlegen</translation></message>
    <message><source>Ctrl</source><translation>Strg</translation></message>
    <message><source>Cu&amp;t</source><translation>&amp;Ausschneiden</translation></message>
    <message><source>Date Modified</source><translation>Geändert</translation></message>
    <message><source>Del</source><translation>Entf</translation></message>
    <message><source>&amp;Delete</source><translation>&amp;Löschen</translation></message>
    <message><source>Delete</source><translation>Löschen</translation></message>
    <message><source>Detail View</source><translation>Details</translation></message>
    <message><source>Directory:</source><translation>Verzeichnis:</translation></message>
    <message><source>Down</source><translation>Runter</translation></message>
    <message><source>File &amp;name:</source><translation>Datei&amp;name:</translation></message>
    <message><source>Files of type:</source><translation>Dateityp:</translation></message>
    <message><source>Find Directory</source><translation>Verzeichnis suchen</translation></message>
    <message><source>Forward</source><translation>Vor</translation></message>
    <message><source>Go back</source><translation>Zurück</translation></message>
    <message><source>Go forward</source><translation>Vor</translation></message>
    <message><source>Go to the parent directory</source><translation>Zum übergeordneten Verzeichnis</translation></message>
    <message><source>Help</source><translation>Hilfe</translation></message>
    <message><source>Home</source><translation>Pos1</translation></message>
    <message><source>Ins</source><translation>Einfg</translation></message>
    <message><source>Left</source><translation>Links</translation></message>
    <message><source>Left edge</source><translation>Linker Rand</translation></message>
    <message><source>List View</source><translation>Liste</translation></message>
    <message><source>Look in:</source><translation>Suchen in:</translation></message>
    <message><source>Meta</source><translation>Meta</translation></message>
    <message><source>&amp;New Folder</source><translation>&amp;Neuer Ordner</translation></message>
    <message><source>New Folder</source><translation>Neuer Ordner</translation></message>
    <message><source>&amp;No</source><translation>&amp;Nein</translation></message>
    <message><source>&amp;OK</source><translation>&amp;OK</translation></message>
    <message><source>OK</source><translation>OK</translation></message>
    <message><source>&amp;Open</source><translation>&amp;Öffnen</translation></message>
    <message><source>Open</source><translation>Öffnen</translation></message>
    <message><source>Page down</source><translation>Seite nach unten</translation></message>
    <message><source>Page left</source><translation>Seite nach links</translation></message>
    <message><source>Page right</source><translation>Seite nach rechts</translation></message>
    <message><source>Page up</source><translation>Seite nach oben</translation></message>
    <message><source>Parent Directory</source><translation>Übergeordnetes Verzeichnis</translation></message>
    <message><source>&amp;Paste</source><translation>&amp;Einfügen</translation></message>
    <message><source>PgDown</source><translation>Bild ab</translation></message>
    <message><source>PgUp</source><translation>Bild auf</translation></message>
    <message><source>Recent Places</source><translation>Zuletzt benutzt</translation></message>
    <message><source>&amp;Redo</source><translation>&amp;Wiederholen</translation></message>
    <message><source>&amp;Rename</source><translation>&amp;Umbenennen</translation></message>
    <message><source>Reset</source><translation>Zurücksetzen</translation></message>
    <message><source>Restore</source><translation>Zurücksetzen</translation></message>
    <message><source>Restore Defaults</source><translation>Standardwerte</translation></message>
    <message><source>Right</source><translation>Rechts</translation></message>
    <message><source>Right edge</source><translation>Rechter Rand</translation></message>
    <message><source>&amp;Save</source><translation>&amp;Speichern</translation></message>
    <message><source>Save</source><translation>Speichern</translation></message>
    <message><source>Save As</source><translation>Speichern unter</translation></message>
    <message><source>Scroll down</source><translation>Nach unten</translation></message>
    <message><source>Scroll here</source><translation>Hierher blättern</translation></message>
    <message><source>Scroll left</source><translation>Nach links</translation></message>
    <message><source>Scroll right</source><translation>Nach rechts</translation></message>
    <message><source>Scroll up</source><translation>Nach oben</translation></message>
    <message><source>&amp;Select All</source><translation>&amp;Alles auswählen</translation></message>
    <message><source>Select All</source><translation>Alles auswählen</translation></message>
    <message><source>Shift</source><translation>Umschalt</translation></message>
    <message><source>Show </source><translation>Zeigen: </translation></message>
    <message><source>Show &amp;hidden files</source><translation>&amp;Versteckte Dateien zeigen</translation></message>
    <message><source>Space</source><translation>Leertaste</translation></message>
    <message><source>Step &amp;down</source><translation>&amp;Verringern</translation></message>
    <message><source>&amp;Step up</source><translation>&amp;Erhöhen</translation></message>
    <message><source>Top</source><translation>Anfang</translation></message>
    <message><source>Type</source><translation>Typ</translation></message>
    <message><source>&amp;Undo</source><translation>&amp;Rückgängig</translation></message>
    <message><source>Up</source><translation>Hoch</translation></message>
    <message><source>&amp;Yes</source><translation>&amp;Ja</translation></message>
</context>
</TS>
