<?php
header('Content-Type: text/plain');
putenv('PGPASSWORD=' . file_get_contents('/run/secrets/db-password'));
$db = pg_connect('');
if (isset($_POST['name'])) {
    pg_query_params($db, 'insert into guests values ($1)', [$_POST['name']]);
}
echo 'guests: ', implode(',', pg_fetch_all_columns(pg_query($db, 'select name from guests'))), "\n";
